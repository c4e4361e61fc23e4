using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Backup.Settings;
using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Import;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Sites;

namespace Ambry.Backup.Restore;

/// <summary>What an operator asks of a restore. Immutable.</summary>
/// <param name="Scope">Its manifest is not chosen yet.</param>
/// <param name="At">Chooses the last backup up to this time; null for the newest.</param>
internal sealed record RestoreOrder(BackupAccess Access, RestoreScope Scope, DateTimeOffset? At)
{
    public bool HasFallback { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>The runs that this store expects in the target; none for another store's backup.</summary>
    public IReadOnlyList<KeptRun> Known { get; init; } = [];
}

/// <summary>Checks and records a run of a restore. A refusal is a <see cref="SourceException"/>. Thread safe.</summary>
internal sealed class RestoreStart(BackupRestores restores)
{
    private const string Name = BackupRestores.Name;

    private readonly ImportServices _services = restores.Services;

    private ShardedMetadataStore Store => _services.Metadata;

    public static ImportProgress FirstPosition(bool isDryRun) =>
        new(Name, new ImportOptions([], Users: false, isDryRun, false, false, BytesPerSecond: 0, Parallel: 0));

    /// <summary>An older backup takes the place of a lost one only if the operator names its time.</summary>
    public static async Task<string> ChooseAsync(
        BackupRepository repository, DateTimeOffset? at, IReadOnlyList<KeptRun> known, CancellationToken token)
    {
        BackupChoice choice = await BackupChoice.FindAsync(repository, at, token);
        var (chosen, passedOver) = choice;
        bool IsLate(KeptRun run) => run.Moment >= at?.AddSeconds(1);

        // A take-over knows no time of a run with a damaged manifest, but the runs before it bound that time.
        long firstLate = known.FirstOrDefault(IsLate)?.Run ?? long.MaxValue;
        KeptRun? wanted = known.LastOrDefault(
            run => run.Moment == DateTimeOffset.UnixEpoch ? run.Run < firstLate : !IsLate(run));

        bool isSkipped = !choice.IsNamed && wanted?.Run > (chosen?.Run ?? 0);
        bool mayBeSkipped = !choice.IsNamed && known.Count == 0 && choice.IsNextUnreadable;
        string? loss = passedOver is [.., var lost] && (at is null || isSkipped) ? BackupSource.Translate(lost).Message
            : mayBeSkipped ? BackupSource.Translate(passedOver[0]).Message
            : isSkipped ? $"{repository.Target.Name} has lost the run {wanted!.Run} of {wanted.Moment:u}"
            : null;
        if (loss is not null)
        {
            throw SourceException.Refused(
                loss + (chosen is null ? "" : $"; --at {chosen.Moment.UtcDateTime:s}Z takes the backup before it"));
        }

        if (choice.Doubt is { } doubt)
        {
            throw SourceException.Refused(doubt);
        }

        return chosen?.Id ?? throw SourceException.Refused(
            $"{repository.Target.Name} has no finished backup{(at is null ? "" : $" up to {at:u}")}");
    }

    /// <summary>Returns the restore, which is recorded unless it is a dry run.</summary>
    public async Task<ImportDefinition> BeginAsync(RestoreOrder order, CancellationToken token)
    {
        bool isWhole = order.Scope.Bucket is null;
        ImportDefinition? open = RequireFree(await _services.Catalog.FindAsync(Name, token), isWhole);
        string? begun = order.At is null && open?.Restore is { Bucket: null } whole ? whole.Manifest : null;
        await using BackupSource source = await restores.OpenAsync(
            order.Access,
            async repository => begun ?? await ChooseAsync(repository, order.At, order.Known, token),
            token);
        RestoreScope scope = order.Scope with { Manifest = source.Manifest.Backup.Id };
        if (!isWhole)
        {
            SavedBucket bucket = source.State.FindBucket(scope.Bucket!) ?? throw SourceException.Refused(
                $"the backup of {source.Manifest.Backup.Moment:u} has no bucket {scope.Bucket}; try --at");
            await new Destinations(_services, source.State).JudgeAsync(bucket, scope.To ?? bucket.Name, token);
        }
        else if (open?.Restore is not { Bucket: null })
        {
            await RequireNewStoreAsync(source.State, order.IsDryRun, token);
        }

        await (isWhole || scope.WithKeys ? RequireRingAsync(source.State, token) : Task.CompletedTask);
        ImportDefinition import = Define(order, scope, source.State);
        return order.IsDryRun ? import : await RecordAsync(import, order.Access, token);
    }

    public ImportDefinition Define(RestoreOrder order, RestoreScope scope, SavedState state) =>
        new(Name, order.Access.Address.Location)
        {
            Restore = scope,
            Start = _services.Ids.NextId(),
            Unsettled = [ImportDefinition.Rest],
            Fallback = order.HasFallback ? _services.Ids.NextId() : default,
            FallbackSince = order.HasFallback ? _services.Time.GetUtcNow() : null,

            // The import knows its buckets first, so that ending it always releases them.
            Buckets =
            [
                .. from bucket in state.Buckets
                   where scope.Bucket is null || scope.Bucket == bucket.Name
                   select new SourceBucket(scope.To ?? bucket.Name, HasVersions: true, false, false),
            ],
        };

    /// <summary>A whole restore that is started again keeps its users and its fall-back.</summary>
    public async Task<ImportDefinition> RecordAsync(
        ImportDefinition asked, BackupAccess access, CancellationToken token)
    {
        // An earlier release would take the backup for another kind of source, and end it without its rules.
        (await Store.Imports.RequireRepairsAsync(token)).Require();

        // A job resumes only in a store that has its identity, and a new store gets that with its first object.
        await Store.GetIdentityAsync(token);
        Merge(await _services.Catalog.FindAsync(Name, token));
        await _services.Catalog.PutKeysAsync(Name, access, token);
        return (await _services.Catalog.ChangeAsync(Name, Merge, token))!;

        ImportDefinition Merge(ImportDefinition? stored) =>
            RequireFree(stored, asked.Restore!.Bucket is null) is not { Restore.Bucket: null } old ? asked
            : old.Restore!.Manifest != asked.Restore.Manifest
                ? throw SourceException.Refused($"this store is restoring the backup {old.Restore.Manifest}")
            : asked with
            {
                HasUsers = old.HasUsers,
                Fallback = old.Fallback == default ? asked.Fallback : old.Fallback,
                FallbackSince = old.FallbackSince ?? asked.FallbackSince,
            };
    }

    private static ImportDefinition? RequireFree(ImportDefinition? open, bool isWhole) =>
        open is { Restore: null } or { IsEnding: true } || (open is { Restore.Bucket: null } && !isWhole)
            ? throw SourceException.Refused($"the import {Name} is open; first run 'ambryctl import finish {Name}'")
            : open;

    /// <summary>The users of this store would get rights to the backup's objects, and its names would clash.</summary>
    private async Task RequireNewStoreAsync(SavedState state, bool isDryRun, CancellationToken token)
    {
        const string Needs = "--all needs a new store";
        if (await Store.Control.ListBucketNamesAsync(token) is [var bucket, ..])
        {
            throw SourceException.Refused($"{Needs}, and this one has the bucket {bucket}; name a bucket instead");
        }

        foreach (string prefix in (string[])[UserRecord.Prefix, CredentialRecord.Prefix, SharedNames.IamHeadPrefix])
        {
            if (await Store.Settings.ScanAsync(prefix, token).AnyAsync(token))
            {
                throw SourceException.Refused(
                    $"{Needs}, and this one has had users or keys; start on empty folders, without an access file");
            }
        }

        if (state.Settings.TryGetValue(SettingTable.ForwardingMark, out byte[]? mark)
            && !_services.Options.AllPoliciesCheckForwarded && !isDryRun)
        {
            (await Store.Settings.PutAsync(SettingTable.ForwardingMark, mark, null, token)).Error.Require();
            throw SourceException.Refused(
                "the backup's policies check forwarded addresses, which a gateway learns only at its start; "
                + "restart all gateways, and repeat this command");
        }
    }

    private async Task RequireRingAsync(SavedState state, CancellationToken token)
    {
        try
        {
            if (state.Settings.Keys.Any(name => name.StartsWith(KmsKey.Prefix, StringComparison.Ordinal)))
            {
                await new KmsKeyStore(Store.Settings, restores.Seal, _services.Time).RequireRingKeyAsync(token);
            }
        }
        catch (KmsRefusedException refusal)
        {
            throw SourceException.Refused($"the backup has master keys, but {refusal.Message}");
        }
    }
}
