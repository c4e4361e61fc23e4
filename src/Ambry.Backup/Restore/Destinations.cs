using System.Collections.Immutable;
using System.Text;
using Ambry.Access;
using Ambry.Backup.Settings;
using Ambry.Gateway.Undo;
using Ambry.Identity.Accounts;
using Ambry.Import;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Xml;

namespace Ambry.Backup.Restore;

/// <summary>How the bucket of a restore comes to be, and so who can read the restored versions.</summary>
internal enum DestinationKind
{
    /// <summary>It exists, and grants what it granted at the backup.</summary>
    Unchanged,

    /// <summary>It is gone, and returns with the settings of the backup.</summary>
    Returning,

    /// <summary>It admits only the root's own keys, and its versions get no ACL and no other owner.</summary>
    Closed,
}

/// <summary>
/// Decides into which bucket some of a backup may go, and creates it. No caller may get a right to a version that it
/// lacked at the backup, so a bucket either has the access settings of that moment or is closed. A refusal is a
/// <see cref="SourceException"/>. Every step may be repeated. Thread safe.
/// </summary>
internal sealed class Destinations(ImportServices services, SavedState saved)
{
    private const string Block = BucketSettingNames.PublicAccessBlock;
    private const string Advice = "restore into a new bucket with --to, and copy the objects from there";

    private static readonly ReadOnlyMemory<byte> Begun = new byte[] { 0 };
    private static readonly ReadOnlyMemory<byte> Yes = "1"u8.ToArray();

    private ShardedMetadataStore Store => services.Metadata;

    /// <summary>The settings by which a bucket finds restored versions, and imports leave them alone.</summary>
    public static ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> WithMarks(
        ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> settings) =>
        (settings.ContainsKey(BucketSettingNames.Imported)
            ? settings
            : settings.SetItem(BucketSettingNames.Imported, Begun)
                .SetItem(BucketSettingNames.ImportSource, BucketSource.Other))
        .SetItem(BucketSettingNames.Restored, Yes);

    public static PublicAccessBlock BlockOf(ReadOnlyMemory<byte>? stored) =>
        stored is not { } value ? PublicAccessBlock.None
        : value.Span is [var flags] ? (PublicAccessBlock)flags & PublicAccessBlock.All
        : PublicAccessBlock.All;

    public async Task<DestinationKind> JudgeAsync(SavedBucket source, string name, CancellationToken token)
    {
        if (await Store.Control.ReadBucketAsync(name, token) is not { } here)
        {
            RequireName(source, name);
            return name == source.Name && await HasAccountsAsync(source, token)
                ? DestinationKind.Returning
                : DestinationKind.Closed;
        }

        if (BucketSetup.ImportOf(here) is { } import)
        {
            throw SourceException.Refused($"{name} belongs to the import {import}; finish that, or {Advice}");
        }

        if (IsClosed(here))
        {
            return DestinationKind.Closed;
        }

        string? difference = name != source.Name ? "exists, and others may read it"
            : !await HasAccountsAsync(source, token) ? "is in a store with other accounts than the backup's"
            : await FindDifferenceAsync(source.ToRecord(), here, token);
        return difference is null
            ? DestinationKind.Unchanged
            : throw SourceException.Refused($"the bucket {name} {difference}; {Advice}");
    }

    /// <summary>Returns the bucket, ready for the versions.</summary>
    public async Task<BucketRecord> PrepareAsync(
        SavedBucket source, string name, DestinationKind kind, CancellationToken token)
    {
        if (kind == DestinationKind.Returning)
        {
            RequireCreated(name, (await Store.CreateBucketAsync(await ToSeedAsync(source, token), token)).Error);
        }
        else if (kind == DestinationKind.Closed
            && await services.Gateway.RootBuckets.EnsureAsync(name, PolicyOf(name), token) is { } fault)
        {
            throw SourceException.Refused($"the bucket {name} cannot be created: {fault}");
        }

        // Another caller may have created it first.
        if (await JudgeAsync(source, name, token) is var now && now != kind
            && (kind, now) != (DestinationKind.Returning, DestinationKind.Unchanged))
        {
            throw SourceException.Refused($"the bucket {name} has just changed; start the restore again");
        }

        BucketRecord here = await Store.Control.ReadBucketAsync(name, token)
            ?? throw new StoreException(ObjectError.NoSuchBucket);
        foreach ((string setting, ReadOnlyMemory<byte> value) in ListMissing(source.ToRecord(), here, kind))
        {
            here = (await services.Store.SetBucketSettingAsync(here.Ref, setting, value, token)).Require();
        }

        return here;
    }

    /// <summary>Throws unless the bucket was created, or exists.</summary>
    public static void RequireCreated(string name, MetadataError error)
    {
        if (error is MetadataError.TooManyBuckets or MetadataError.TooLarge)
        {
            throw SourceException.Refused($"the bucket {name} exceeds a limit of this store ({error})");
        }

        (error == MetadataError.BucketExists ? MetadataError.None : error).Require();
    }

    /// <summary>Object lock needs versioning first, and the kind of the source precedes the mark.</summary>
    private static IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> ListMissing(
        BucketRecord source, BucketRecord here, DestinationKind kind)
    {
        List<KeyValuePair<string, ReadOnlyMemory<byte>>> wanted = [new(BucketSettingNames.Restored, Yes)];
        if (kind == DestinationKind.Closed && source.HasSetting(BucketSettings.ObjectLock))
        {
            wanted.AddRange(BucketLock.InitialSettings().OrderBy(one => one.Key != BucketSettings.Versioning));
        }
        else if (kind == DestinationKind.Closed && source.Versioning != VersioningMode.Off)
        {
            wanted.Add(new(BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled)!.Value));
        }

        if (!here.HasSetting(BucketSettingNames.Imported))
        {
            wanted.Add(new(BucketSettingNames.ImportSource, BucketSource.Other));
            wanted.Add(new(BucketSettingNames.Imported, Begun));
        }

        return wanted.Where(one => !here.HasSetting(one.Key));
    }

    private static string PolicyOf(string name) =>
        $$$"""
        {"Version":"2012-10-17","Statement":[{"Sid":"RestoredFromBackup","Effect":"Deny","Principal":"*",
        "Action":"s3:*","Resource":["arn:aws:s3:::{{{name}}}","arn:aws:s3:::{{{name}}}/*"],
        "Condition":{"StringNotEquals":{"aws:PrincipalType":"Account"} } }]}
        """;

    private static bool IsSame(BucketRecord first, BucketRecord second, string name) =>
        first.HasSetting(name) == second.HasSetting(name)
        && first.Settings.GetValueOrDefault(name).Span.SequenceEqual(second.Settings.GetValueOrDefault(name).Span);

    /// <summary>Removed controls enable ACLs.</summary>
    private static bool HasAcls(BucketRecord bucket) =>
        bucket.Settings.TryGetValue(BucketSettingNames.Ownership, out var stored)
        && (stored.IsEmpty || OwnershipControls.Parse(stored) != OwnershipControls.Default);

    private static ReadOnlyMemory<byte>? Find(BucketRecord bucket, string name) =>
        bucket.Settings.TryGetValue(name, out var value) ? value : default(ReadOnlyMemory<byte>?);

    private void RequireName(SavedBucket source, string name)
    {
        try
        {
            BucketName.Validate(name, allowsReserved: name == source.Name || services.Options.IsLenient);
        }
        catch (S3Exception)
        {
            throw SourceException.Refused($"'{name}' is no name of a bucket");
        }
    }

    /// <summary>The policy refuses the root's users. Another account would need an ACL.</summary>
    private bool IsClosed(BucketRecord here) =>
        here.Owner == services.Options.OwnerId && !here.HasSetting(BucketSettingNames.Acl)
        && Find(here, BucketSettingNames.Policy)?.Span.EndsWith(Encoding.UTF8.GetBytes(PolicyOf(here.Name))) == true;

    private async Task<string?> FindDifferenceAsync(BucketRecord then, BucketRecord here, CancellationToken token)
    {
        PublicAccessBlock now = BlockOf(Find(here, Block)) | await FindAccountBlockAsync(here.Owner, token);
        return here.Owner != then.Owner ? "had another owner at the backup"
            : !IsSame(then, here, BucketSettingNames.Policy) ? "had another policy at the backup"
            : HasAcls(here) && !(HasAcls(then) && IsSame(then, here, BucketSettingNames.Acl))
                ? "had other ACLs at the backup"
            : HasAcls(then) && !HasAcls(here) ? "had other ownership controls at the backup"
            : (FindSavedBlock(then) & ~now) != 0 ? "blocked more public access at the backup"
            : then.Versioning != VersioningMode.Off && here.Versioning == VersioningMode.Off ? "has no versioning"
            : then.HasSetting(BucketSettings.ObjectLock) && !here.HasSetting(BucketSettings.ObjectLock)
                ? "has no object lock"
            : null;
    }

    private PublicAccessBlock FindSavedBlock(BucketRecord then) => BlockOf(Find(then, Block))
        | (saved.Settings.TryGetValue($"{Block}/{then.Owner}", out byte[]? own) ? BlockOf(own) : default);

    private async Task<PublicAccessBlock> FindAccountBlockAsync(string owner, CancellationToken token) =>
        BlockOf(await services.Store.FindAccountSettingAsync(owner, Block, token));

    /// <summary>
    /// Whether the owner exists, and no account of the backup has a name that means another one here, now or later.
    /// </summary>
    private async Task<bool> HasAccountsAsync(SavedBucket source, CancellationToken token)
    {
        string owner = source.ToRecord().Owner;
        foreach ((string name, byte[] value) in saved.Settings)
        {
            if (!name.StartsWith(UserRecord.Prefix, StringComparison.Ordinal))
            {
                continue;
            }

            UserRecord? then = UserRecord.TryParse(name, value);
            UserRecord? now = await Store.Settings.FindAsync(name, token) is { } stored
                ? UserRecord.TryParse(name, stored.Value)
                : null;
            if (then is null || ((now?.CreatedAt, now?.Generation) != (then.CreatedAt, then.Generation)
                && (then.Id == owner
                    || await new RemovedAccounts(Store.Settings).NextGenerationAsync(then, token) <= then.Generation)))
            {
                return false;
            }
        }

        return owner == services.Options.OwnerId || saved.Settings.ContainsKey(UserRecord.Prefix + owner);
    }

    /// <summary>The time is new, because the deletion log knows a deleted bucket by its name and time.</summary>
    private async Task<BucketSeed> ToSeedAsync(SavedBucket source, CancellationToken token)
    {
        BucketRecord then = source.ToRecord();
        var settings = then.Settings.Clear().AddRange(RestoredSettings.AtCreation(then));
        if (Find(then, BucketSettingNames.Tier) is { } tier)
        {
            settings = settings.SetItem(BucketSettingNames.Tier, tier);
        }

        PublicAccessBlock block = FindSavedBlock(then);
        if ((block & ~(BlockOf(Find(then, Block)) | await FindAccountBlockAsync(then.Owner, token))) != 0)
        {
            settings = settings.SetItem(Block, new[] { (byte)block });
        }

        if (await services.Store.FindAccountSettingAsync(source.Name, "former-scan", token) is { } check)
        {
            settings = settings.SetItem(BucketSettingNames.Scan, check);
        }

        var now = SourceVersion.ToMilliseconds(services.Time.GetUtcNow());
        return new BucketSeed(source.Name, then.Owner, source.Region, ShardCount: 0, now)
        {
            Settings = WithMarks(settings.Remove(BucketSettings.Owner)),
        };
    }
}
