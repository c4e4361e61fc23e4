using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Undo;
using static Ambry.Testing.Simulation.Sites.SimulatedSite;
using static Ambry.Testing.Simulation.Sites.SiteWorld;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>
/// The clients of all sites, on so few keys that they meet. An object request must never fail, whatever the state of
/// the network. For one thread only.
/// </summary>
/// <param name="reusesBuckets">Whether temporary buckets take earlier names, and get objects.</param>
internal sealed class SiteWorkload(SiteWorld world, bool reusesBuckets)
{
    private static readonly string[] Keys = ["k0", "k1"];
    private static readonly string[] Temporary = ["temp-0", "temp-1"];
    private static readonly TimeSpan[] Periods =
        [TimeSpan.FromSeconds(3), TimeSpan.FromHours(1), TimeSpan.FromDays(10), TimeSpan.FromDays(400)];

    private readonly List<(string Bucket, string Key)> _unrenamed = [];
    private readonly bool _suspends = world.Random.Next(3) == 0;
    private int _names;

    public int Operations { get; private set; }

    public int OperationsInCuts { get; private set; }

    public int Undos { get; private set; }

    private Random Random => world.Random;

    public async Task RunAsync(SimulatedSite site, int operations, int pauseMillisecondsMax)
    {
        for (int i = 0; i < operations; i++)
        {
            await world.PauseAsync(pauseMillisecondsMax);
            bool isRestoring = await site.IsRestoringAsync();
            var (error, stored) = await RunOneAsync(site);
            isRestoring |= await site.IsRestoringAsync();
            Operations++;
            OperationsInCuts += world.Network.IsCut ? 1 : 0;
            Demand(
                error is ObjectError.None or ObjectError.NoSuchKey or ObjectError.NoSuchVersion or ObjectError.Locked
                    or ObjectError.DeleteMarker or ObjectError.Conflict || (isRestoring && error == ObjectError.Busy),
                $"an object request at {site.Name} fails with {error}");
            Demand(
                stored is null || world.History.Versions.ContainsKey(stored.Version.ReferenceId),
                $"{site.Name} acknowledges a version that it has not committed");
        }
    }

    /// <summary>Changes a bucket or a shared setting. That may fail while a site cannot be reached.</summary>
    public async Task ChangeControlAsync(SimulatedSite site)
    {
        var (objects, name) = (site.Objects, world.Pick(Temporary));
        var present = site.Store.BucketCache.List().Select(one => one.Name).Except(Buckets).ToList();
        byte[] value = Encoding.UTF8.GetBytes(NewName("v"));
        var mode = BucketSettings.ToBytes(Random.Next(2) == 0 ? VersioningMode.Suspended : VersioningMode.Enabled);
        string outcome = Random.Next(_suspends ? 8 : 6) switch
        {
            0 or 1 => "create " + (await objects.CreateBucketAsync(
                reusesBuckets ? name : NewName("temp-"), Owner, "sim", default)).Error,
            2 when present.Count > 0 => "delete " + await objects.DeleteBucketAsync(world.Pick(present), default),
            3 => "configure " + (await objects.SetBucketSettingAsync(
                world.Pick([Plain, .. present]), "sim", value, default)).Error,
            < 6 => "setting " + (await (Random.Next(3) == 0
                ? site.Store.Settings.DeleteAsync("user/" + name, null, default)
                : site.Store.Settings.PutAsync("user/" + name, value, null, default))).Error,
            _ => "versioning " + (await objects.SetBucketSettingAsync(
                Versioned, BucketSettings.Versioning, mode, default)).Error,
        };
        world.Trace($"{site.Name} control: {outcome}");
        Demand(
            !outcome.EndsWith(nameof(MetadataError.PreconditionFailed), StringComparison.Ordinal),
            $"a change without a condition at {site.Name} answers {outcome}");
    }

    private string NewName(string prefix) => FormattableString.Invariant($"{prefix}{1000 + _names++}");

    private async Task<Outcome<StoredObject>> RunOneAsync(SimulatedSite site)
    {
        var (bucket, key) = (world.Pick(Buckets), world.Pick(Keys));
        var path = PathOf(bucket, key);
        return await (Random.Next(world.HasUndo ? 112 : 100) switch
        {
            >= 100 => UndoAsync(site, bucket, key),
            < 14 => site.PutAsync(bucket, key),
            < 17 => site.PutAsync(Locked, key, fields: new ObjectLock(NewRetention(site)).AddTo([])),
            < 20 => UploadAsync(site, path),
            < 24 => site.Objects.CopyObjectAsync(
                PathOf(world.Pick(Buckets), world.Pick(Keys)), path, _ => new(Owner, [], [], null, default), default)
                .AsTask(),
            < 27 => RenameAsync(site, bucket, key, Keys.First(other => other != key)),
            < 35 => RenameOnceAsync(site, bucket),
            < 39 => AppendAsync(site, bucket, key),
            < 45 => site.DeleteAsync(bucket, key),
            < 47 when reusesBuckets => UseTemporaryAsync(site, key),
            < 50 => ReadAsync(site, bucket, key),
            < 68 => ChangeVersionAsync(site, bucket, Random.Next(3)),
            _ => ChangeVersionAsync(site, Locked, world.Pick([0, 0, 3, 4, 4, 4])),
        });
    }

    private async Task<Outcome<StoredObject>> ChangeVersionAsync(SimulatedSite site, string bucket, int kind)
    {
        // Sites mostly choose among the oldest versions, which all of them have.
        var versions = (await site.ListAsync(bucket, "k")).Where(one => kind == 0 || !one.Version.IsDeleteMarker)
            .OrderBy(one => one.Version.Number).Take(Random.Next(4) == 0 ? int.MaxValue : 3).ToList();
        if (versions.Count == 0)
        {
            return ObjectError.NoSuchVersion;
        }

        var (found, bypasses) = (world.Pick(versions), Random.Next(4) == 0);
        var retention = new ObjectLock(Random.Next(6) == 0 ? null : NewRetention(site));
        return await (kind switch
        {
            0 => site.Objects.DeleteObjectAsync(
                found.Path, new(Owner, found.VersionId, default) { BypassesGovernance = bypasses }, default),
            1 => site.Objects.SetTagsAsync(found.Path, found.VersionId, [new("tag", NewName("t"))], default),
            2 => site.Objects.SetFieldAsync(found, VersionFields.Access, Encoding.UTF8.GetBytes(NewName("a")), default),
            3 => site.Objects.SetLockAsync(found, new(LegalHold: Random.Next(2) == 0), false, default),
            _ => site.Objects.SetLockAsync(found, retention, bypasses, default),
        });
    }

    /// <summary>Erases or restores one of a key's rows, or restores its deletions.</summary>
    private async Task<Outcome<StoredObject>> UndoAsync(SimulatedSite site, string name, string key)
    {
        var (undo, bucket) = (site.Objects.OpenUndo(site.Store), site.Store.BucketCache.Find(name)!);
        var range = new TrashRange(bucket, Encoding.UTF8.GetBytes(key), IsKey: true);
        var rows = (await undo.ListAsync(range, since: null, ObjectUndo.PageRowsMax, default)).Rows;
        var (plan, since) = (new RestorePlan(range, bucket, site.Clock.GetUtcNow()), DateTimeOffset.UnixEpoch);
        plan = rows.Count > 0 && Random.Next(2) == 0
            ? plan with { Id = world.Pick(rows).Id }
            : plan with { Since = since, MarkersSince = name == Plain ? null : since };
        try
        {
            if (rows.Count > 0 && Random.Next(5) == 0)
            {
                await undo.EraseAsync(range, [world.Pick(rows)], default);
            }

            Undos += (await SimUndo.RestoreAsync(undo, plan)).Count(one => one.Outcome == RestoreOutcome.Restored);
            return ObjectError.None;
        }
        catch (IOException fault)
        {
            world.Trace($"undo at {site.Name} fails: {fault.Message}");
            return ObjectError.Busy;
        }
    }

    private Retention NewRetention(SimulatedSite site) =>
        new(IsCompliance: Random.Next(3) == 0, site.Clock.GetUtcNow() + world.Pick(Periods));

    private async Task<Outcome<StoredObject>> UploadAsync(SimulatedSite site, ObjectPath path)
    {
        var upload = await site.Objects.CreateUploadAsync(path, new(Owner, [], [], null, false), default);
        Demand(upload.Value is not null, $"beginning an upload at {site.Name} fails with {upload.Error}");
        var (id, parts) = (UploadIds.Format(upload.Value!.Id), new List<PartRecord>());
        for (int number = 1, count = 1 + Random.Next(3); number <= count; number++)
        {
            var part = await site.Objects.PutPartAsync(path, id, number, site.NewContent(), default);
            parts.Add(part.Value ?? throw new SimulationFault($"a part at {site.Name} fails with {part.Error}"));
        }

        string etag = site.Note([.. parts.SelectMany(part => world.Contents[part.ETag])]);
        return await site.Objects.CompleteUploadAsync(path, id, new(Owner, parts, etag, null, default), default);
    }

    private static async Task<Outcome<StoredObject>> RenameAsync(
        SimulatedSite site, string bucket, string from, string to) => await site.Objects.RenameObjectAsync(
        PathOf(bucket, from), PathOf(bucket, to), new(null, "", (_, _) => { }), default);

    /// <summary>Writes a key that nothing else touches, or renames one that some site has written.</summary>
    private async Task<Outcome<StoredObject>> RenameOnceAsync(SimulatedSite site, string bucket)
    {
        if (_unrenamed.Count < 2)
        {
            _unrenamed.Add((bucket, NewName("")));
            return await site.PutAsync(bucket, SiteHistory.OldPrefix + _unrenamed[^1].Key);
        }

        (bucket, string key) = _unrenamed[0];
        _unrenamed.RemoveAt(0);
        return await RenameAsync(site, bucket, SiteHistory.OldPrefix + key, SiteHistory.NewPrefix + key);
    }

    private async Task<Outcome<StoredObject>> AppendAsync(SimulatedSite site, string bucket, string key)
    {
        var found = await site.FindAsync(bucket, key);
        if (found is not { Error: ObjectError.None, Value: { } current })
        {
            return found;
        }

        var content = site.NewContent(1 + Random.Next(100));
        string etag = site.Note([.. world.Contents[current.Version.ETag], .. world.Contents[content.Digest().ETag]]);
        return await site.Objects.AppendObjectAsync(current, new(content, (_, _) => new(etag, [])), default);
    }

    private async Task<Outcome<StoredObject>> UseTemporaryAsync(SimulatedSite site, string key)
    {
        string bucket = world.Pick(Temporary);
        var outcome = await (Random.Next(2) == 0 ? site.PutAsync(bucket, key) : site.DeleteAsync(bucket, key));

        // The bucket may be deleted, or held for its deletion.
        return outcome.Error is ObjectError.NoSuchBucket or ObjectError.Busy ? ObjectError.NoSuchKey : outcome;
    }

    private async Task<Outcome<StoredObject>> ReadAsync(SimulatedSite site, string bucket, string key)
    {
        var found = await site.FindAsync(bucket, key);
        if (found is not { Error: ObjectError.None, Value: { } current })
        {
            return found;
        }

        var opened = await site.Objects.OpenReadAsync(current, 0, current.Version.SizeBytes, default);
        await using var reader = opened.Value;
        List<byte> read = [];
        while (reader is not null && await reader.ReadAsync(default) is { IsEmpty: false } block)
        {
            read.AddRange(block.Span);
        }

        Demand(read.SequenceEqual(world.Contents[current.Version.ETag]), $"{site.Name} returns wrong bytes");
        return opened.Error;
    }
}
