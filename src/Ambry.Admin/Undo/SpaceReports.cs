using System.Diagnostics.Metrics;
using Ambry.Admin.Api;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;

namespace Ambry.Admin.Undo;

/// <summary>Divides the stored bytes into live ones, those kept for undo, and those that await compaction.</summary>
internal static class SpaceReports
{
    private const int NamedMax = 20;

    /// <summary>The clock of the process that sweeps may be ahead of this one.</summary>
    private static readonly TimeSpan ClockMargin = TimeSpan.FromSeconds(10);

    /// <summary>Returns null unless this process reaches every shard.</summary>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async ValueTask<SpaceReport?> AskAsync(ProcessView view, CancellationToken token)
    {
        if (view.Node.MetadataStore.Store is not { } store
            || await TrashSweep.ReadAsync(store, token) is not (var tallies, true))
        {
            return null;
        }

        await store.Trash.RefreshAsync(token);
        var answers = await view.Monitor.Disks.AskAsync(new(), token);
        return await OfAsync(store, tallies, answers.Processes, view.Time.GetUtcNow(), token);
    }

    public static async Task<SpaceReport> OfAsync(
        ShardedMetadataStore store,
        List<ShardTally> tallies,
        IReadOnlyList<ProcessSpace> processes,
        DateTimeOffset now,
        CancellationToken token)
    {
        UndoPolicy? policy = store.Trash.Policy;
        var buckets = (await store.ListBucketsAsync(token)).ToDictionary(bucket => bucket.Id);
        var shortened = policy is null ? [] : await FindShortenedAsync(store, tallies, buckets, policy, now, token);
        long deleted = processes.Sum(one => one.DeletedBytes);
        long held = Math.Max(0, processes.Sum(one => one.StoredBytes) - deleted);
        long kept = Math.Min(held, KeptBytesOf(tallies));
        return new SpaceReport(
            policy is null || policy.Retention == TimeSpan.Zero ? "off" : policy.Since is null ? "paused" : "on",
            held - kept,
            kept,
            tallies.Sum(one => one.Tally.Rows),
            deleted,
            (long)((policy?.Retention ?? processes.Min(one => one.Retention))?.TotalSeconds ?? 0),
            ReachWithout([]),
            policy?.Affordable < policy?.Retention ? (long)policy!.Affordable!.Value.TotalSeconds : null)
        {
            IsHeldBySnapshots = processes.Max(one => one.IsHeldBySnapshots),
            Shortened = shortened.Count == 0 ? null : new(
                [.. shortened.Values.OrderByDescending(one => one.ReachesBackTo).Take(NamedMax)],
                shortened.Count,
                ReachWithout(shortened)),
        };

        DateTimeOffset? ReachWithout(Dictionary<BucketId, BucketReach> left) => policy?.Since is { } since
            ? tallies.Where(one => !left.ContainsKey(one.Bucket)
                    && buckets.GetValueOrDefault(one.Bucket)?.HasSetting(UndoPolicy.BucketSetting) == false)
                .Select(one => one.Tally.Horizon).Concat([since, now - policy.Retention]).Max()
            : null;
    }

    /// <summary>Saturates, because the sizes of copies have no bound.</summary>
    public static long KeptBytesOf(IEnumerable<ShardTally> tallies) =>
        (long)tallies.Sum(one => (double)(ulong)one.Tally.ContentBytes);

    /// <param name="latest">Returns null unless this process sweeps.</param>
    public static void Watch(Meter meter, Func<SpaceReport?> latest, TimeProvider time)
    {
        Add("ambry.undo.kept", "By", "Content that is kept for undo", now => now.KeptBytes);
        Add("ambry.undo.objects", "{object}", "Deleted and overwritten objects that are kept", now => now.KeptObjects);
        Add("ambry.undo.reach", "s", "How far back undo reaches; 0 while it is paused", now =>
            (long)((time.GetUtcNow() - now.ReachesBackTo)?.TotalSeconds ?? 0));

        void Add(string name, string unit, string about, Func<SpaceReport, long> read) => meter.CreateObservableGauge(
            name, () => latest() is { } now ? [new(read(now))] : Array.Empty<Measurement<long>>(), unit, about);
    }

    /// <summary>The buckets whose horizon lies within their retention, unless an erasure has put it there.</summary>
    private static async Task<Dictionary<BucketId, BucketReach>> FindShortenedAsync(
        ShardedMetadataStore store,
        List<ShardTally> tallies,
        Dictionary<BucketId, BucketRecord> live,
        UndoPolicy policy,
        DateTimeOffset now,
        CancellationToken token)
    {
        var swept = tallies.Where(one => one.Tally.Horizon > (one.Tally.Erased ?? DateTimeOffset.UnixEpoch))
            .ToLookup(one => one.Bucket, one => one.Tally.Horizon);
        var deleted = swept.All(one => live.ContainsKey(one.Key))
            ? []
            : (await store.Trash.ListBucketsAsync(token)).ToDictionary(one => one.Record.Id, one => one.Record);
        Dictionary<BucketId, BucketReach> found = [];
        foreach (var horizons in swept)
        {
            BucketId id = horizons.Key;
            if ((live.GetValueOrDefault(id) ?? deleted.GetValueOrDefault(id)) is { } bucket
                && horizons.Max() > now - policy.RetentionOf(bucket) + ClockMargin)
            {
                found[id] = new(live.ContainsKey(id) ? bucket.Name : $"{bucket.Name}@{id.Value}", horizons.Max());
            }
        }

        return found;
    }
}
