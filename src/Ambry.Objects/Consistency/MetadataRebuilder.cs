using Ambry.Metadata;
using Ambry.Objects.Replay;
using Ambry.Objects.Undo;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Rebuilds a completely lost metadata store: runs a <see cref="MetadataReplay"/> without a base, if the store is
/// empty. One run at a time, with no other writers.
/// </summary>
public sealed class MetadataRebuilder(
    IBlobListing listing,
    ShardedMetadataStore metadata,
    IBlobRouter router,
    TimeProvider time,
    ILogger<MetadataRebuilder> logger)
{
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public async ValueTask<RebuildReport> RunAsync(RebuildOptions options, CancellationToken token)
    {
        var replay = new MetadataReplay(listing, router, metadata, time, point: null, options, _ => Task.CompletedTask)
        {
            BeforeChanges = () => options.IsDryRun ? Task.CompletedTask : BeginAsync(token),
        };
        if ((await metadata.ListBucketsAsync(token)).Count > 0 || await HasTrashAsync(token))
        {
            return RebuildReport.Refused(RebuildError.NotEmpty, options.IsDryRun);
        }

        bool isDone;
        try
        {
            isDone = (await replay.RunAsync(token)).RefusedBuckets.Count == 0 && (options.IsDryRun
                || (await metadata.Settings.DeleteAsync(DeletionLog.StateSetting, null, token)).Error
                    == MetadataError.None);
        }
        catch (ReplayRefusedException)
        {
            isDone = false;
        }

        var report = Describe(replay, isDone ? RebuildError.None : RebuildError.MetadataUnavailable, options);
        Log.MetadataRebuilt(logger, replay.Report.Added, report.Buckets.Count, report.IsComplete, report.Error);
        return report;
    }

    private static RebuildReport Describe(MetadataReplay replay, RebuildError error, RebuildOptions options)
    {
        var found = replay.Report;

        // The blobs of a bucket that was not created count for the one that has its name.
        var byName = replay.Buckets
            .ToLookup(bucket => bucket.Main.IsLeftOut ? bucket.FirstName : bucket.Main.Name, StringComparer.Ordinal);
        return new(
            error,
            options.IsDryRun,
            [.. found.CreatedBuckets.Select(name => Describe(name, byName[name]))],
            [.. byName.Where(name => name.All(bucket => bucket.Ids.Count == 0)).Select(name => name.Key)
                .Order(StringComparer.Ordinal)],
            found.Unused,
            found.Listed,
            [.. found.Unlisted.OrderBy(partition => partition.Value)],
            found.IsComplete && error == RebuildError.None)
        {
            DeletedBuckets = [.. found.DeletedBuckets],
            HeldBuckets = [.. found.HeldBuckets],
            StillLive = [.. found.StillLive.Take(options.ListMax)],
            Notes = found.Notes,
            AreDeletionsUnknown = found.AreDeletionsUnknown,
        };
    }

    private static RebuiltBucket Describe(string name, IEnumerable<ReplayBucket> ofName)
    {
        var bucket = ofName.First(one => one.Ids.Count > 0 && !one.Main.IsLeftOut).Main;
        return bucket.Totals with
        {
            Name = name,
            Owner = bucket.Owner,
            FormerName = bucket.FirstName == name ? null : bucket.FirstName,
            Unused = ofName.SelectMany(one => one.Unused).AggregateBy(one => one.Key, 0L, (sum, one) => sum + one.Value)
                .ToDictionary(),
        };
    }

    /// <summary>The end of a row's retention would delete the blob of the key that was rebuilt from it.</summary>
    private ValueTask<bool> HasTrashAsync(CancellationToken token) => AsyncEnumerable.Range(0, metadata.ShardCount)
        .AnyAsync(
            async (shard, stop) => (await metadata.Trash.ListTalliesAsync(shard, stop)).Exists(t => t.Tally.Rows > 0),
            token);

    /// <summary>Keeps the new store from voiding the deletion log, which a repetition of the rebuild needs.</summary>
    private async Task BeginAsync(CancellationToken token)
    {
        var held = new DeletionLogState(DeletionLogState.Rebuilding, time.GetUtcNow().ToUnixTimeMilliseconds());
        ReplayRefusedException.ThrowIfAny(
            (await metadata.Settings.PutAsync(DeletionLog.StateSetting, held.ToBytes(), null, token)).Error);
        ReplayRefusedException.ThrowIfAny(await metadata.MarkRebuiltAsync(token));
    }
}
