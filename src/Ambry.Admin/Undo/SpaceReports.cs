using System.Diagnostics.Metrics;
using Ambry.Admin.Api;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;

namespace Ambry.Admin.Undo;

/// <summary>Divides the stored bytes into live ones, those kept for undo, and those that await compaction.</summary>
internal static class SpaceReports
{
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
        var usual = (await store.ListBucketsAsync(token))
            .Where(bucket => !bucket.HasSetting(UndoPolicy.BucketSetting)).Select(bucket => bucket.Id).ToHashSet();
        var horizons = tallies.Where(one => usual.Contains(one.Bucket)).Select(one => one.Tally.Horizon);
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
            policy?.Since is { } since ? horizons.Concat([since, now - policy.Retention]).Max() : null,
            policy?.Affordable < policy?.Retention ? (long)policy!.Affordable!.Value.TotalSeconds : null)
        {
            IsHeldBySnapshots = processes.Max(one => one.IsHeldBySnapshots),
        };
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
}
