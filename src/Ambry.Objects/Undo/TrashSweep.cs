using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Undo;

/// <summary>
/// Releases the rows whose retention has passed, keeps the rows within their limit, and forgets deleted buckets. It
/// reads only tallies, and writes nothing unless something is due. A shard that fails holds up no other, and two
/// processes may sweep at once. One call at a time.
/// </summary>
public sealed class TrashSweep(ShardedMetadataStore metadata, TimeProvider time, ILogger logger)
{
    /// <summary>A deleted bucket's record has up to 2 MiB of settings.</summary>
    public const int BucketsOfOwnerMax = 1000;

    /// <summary>Rows go in this many batches per retention, so they take a hundredth more space at most.</summary>
    private const int Batches = 100;

    /// <summary>For one bucket, shard and run, so that the caller looks at the disks in between.</summary>
    private const int RowsOfRunMax = 8192;

    /// <summary>A row that is dated further ahead comes from a wrong clock.</summary>
    public static readonly TimeSpan SkewMax = TimeSpan.FromHours(1);

    /// <summary>The operator's time to repeat the undos that a metadata restore has lost.</summary>
    private static readonly TimeSpan RestoreHold = TimeSpan.FromDays(1);

    private static readonly TimeSpan ForgetInterval = TimeSpan.FromMinutes(1);

    private readonly LockClock _clock = new(time, logger, SkewMax);
    private readonly Dictionary<BucketId, BucketRecord?> _deleted = [];
    private long _forgotAt = time.GetTimestamp();

    /// <summary>Returns the tallies, and whether every shard has answered.</summary>
    public static async Task<(List<ShardTally> Tallies, bool IsComplete)> ReadAsync(
        ShardedMetadataStore metadata, CancellationToken token)
    {
        var shards = await Task.WhenAll(Enumerable.Range(0, metadata.ShardCount)
            .Select(shard => OrDefaultAsync(metadata.Trash.ListTalliesAsync(shard, token).AsTask())));
        return ([.. shards.SelectMany(tallies => tallies ?? [])], !shards.Contains(null));
    }

    /// <summary>The content that keeps its retention although a disk needs space. Small buckets get it.</summary>
    public long SparedBytes { get; set; }

    /// <summary>Returns the number of released rows.</summary>
    /// <param name="pressed">The retention of a disk that needs the space; null for none.</param>
    /// <param name="storedBytesMax">The limit on the size of all rows.</param>
    public async Task<long> RunAsync(
        List<ShardTally> tallies, UndoPolicy policy, TimeSpan? pressed, long storedBytesMax, CancellationToken token)
    {
        // A clock that jumps ahead ends no retention, unless the space is needed.
        var trusted = _clock.Check(bypassesGovernance: false).Now;
        var now = pressed is null ? trusted : time.GetUtcNow();
        var buckets = (await metadata.ListBucketsAsync(token)).ToDictionary(bucket => bucket.Id);
        var yielding = pressed is null ? [] : ChooseYielding(tallies, await FindHeldAsync(tallies, policy, now, token));
        List<(ShardTally Of, DateTimeOffset Before)> due = [];
        foreach (var one in tallies.Where(one => one.Tally.Rows > 0))
        {
            var retention = policy.RetentionOf(
                buckets.GetValueOrDefault(one.Bucket) ?? await FindDeletedAsync(one.Bucket, token));
            bool yields = yielding.Contains(one.Bucket);
            retention = yields && pressed < retention ? pressed.Value : retention;
            var before = yields && one.Tally.Oldest > now + SkewMax
                ? DateTimeOffset.MaxValue
                : Floor((yields ? now : trusted) - retention, retention / Batches);
            if (one.Tally.Oldest < before)
            {
                due.Add((one, before));
            }
        }

        // A restore of the metadata turns restored objects into rows again, so their retention begins anew.
        if (due.Count > 0 && await StoreProvenance.FindStartAsync(metadata, token) is var start && start <= now)
        {
            due.RemoveAll(one => one.Before <= start);
        }

        if (due.Count > 0 || pressed is not null || tallies.Sum(one => one.Tally.StoredBytes) > storedBytesMax)
        {
            var held = await FindHeldAsync(tallies, policy, now, token);
            due.RemoveAll(one => held.Contains(one.Of));
            tallies = tallies.FindAll(one => !held.Contains(one));

            // An erasure leaves the oldest time outdated. A sweep up to that time corrects it, and releases nothing.
            due.AddRange(held.Where(one => one.Tally.Horizon >= one.Tally.Oldest).Select(o => (o, o.Tally.Oldest)));
        }

        long released = (await Task.WhenAll(
            due.GroupBy(one => one.Of.Shard).Select(shard => OrDefaultAsync(SweepAsync(shard, token))))).Sum();
        long perRow = tallies.Sum(one => one.Tally.StoredBytes) / Math.Max(1, tallies.Sum(one => one.Tally.Rows));
        long excess = tallies.Sum(one => one.Tally.StoredBytes) - (released * perRow) - storedBytesMax;
        return released + (excess > 0 ? await TrimAsync(tallies, excess, token) : 0);
    }

    /// <summary>Forgets the deleted buckets that have no rows left, once their retention has passed.</summary>
    /// <param name="tallies">Of all shards.</param>
    public async Task ForgetAsync(List<ShardTally> tallies, UndoPolicy policy, CancellationToken token)
    {
        if (time.GetElapsedTime(_forgotAt) < ForgetInterval)
        {
            return;
        }

        _forgotAt = time.GetTimestamp();
        _deleted.Clear();
        var now = _clock.Check(bypassesGovernance: false).Now;
        var used = tallies.Where(one => one.Tally.Rows > 0).Select(one => one.Bucket).ToHashSet();
        var known = (await metadata.ListBucketsAsync(token)).Select(bucket => bucket.Id).ToHashSet();
        var ranked = (await metadata.Trash.ListBucketsAsync(token)).GroupBy(one => one.Record.Owner).SelectMany(owner =>
            owner.OrderByDescending(one => (used.Contains(one.Record.Id), one.Removal.At)).Index());
        foreach (var (rank, (bucket, removal)) in ranked)
        {
            if (rank < BucketsOfOwnerMax && (used.Contains(bucket.Id) || now - removal.At < policy.RetentionOf(bucket)))
            {
                known.Add(bucket.Id);
                continue;
            }

            foreach (var one in tallies.Where(one => one.Bucket == bucket.Id && one.Tally.Rows > 0))
            {
                await metadata.Trash.SweepAsync(one, DateTimeOffset.MaxValue, long.MaxValue, isEarly: false, token);
            }

            await metadata.Trash.ForgetAsync(0, bucket.Id, token);
        }

        foreach (var one in tallies.Where(one => !known.Contains(one.Bucket) && one.Tally.Rows == 0))
        {
            if (await metadata.Trash.FindBucketAsync(one.Bucket, token) is null)
            {
                await metadata.Trash.ForgetAsync(one.Shard, one.Bucket, token);
            }
        }
    }

    private static DateTimeOffset Floor(DateTimeOffset moment, TimeSpan step) =>
        moment.AddTicks(
            -(moment.UtcTicks % (Math.Max(1, (long)step.TotalMilliseconds) * TimeSpan.TicksPerMillisecond)));

    private static async Task<T?> OrDefaultAsync<T>(Task<T> ofShard)
    {
        try
        {
            return await ofShard;
        }
        catch (IOException fault)
        {
            // The metadata store logs its own outages.
            WorkerStatus.Fail(fault.Message);
            return default;
        }
    }

    /// <summary>The buckets that keep most, until the others and the held rows fit into the spared bytes.</summary>
    private HashSet<BucketId> ChooseYielding(List<ShardTally> tallies, HashSet<ShardTally> held)
    {
        HashSet<BucketId> chosen = [];
        double rest = tallies.Sum(BytesOf);
        foreach (var (bucket, bytes) in tallies.Where(one => !held.Contains(one))
            .AggregateBy(one => one.Bucket, 0.0, (sum, one) => sum + BytesOf(one)).OrderByDescending(one => one.Value))
        {
            if (rest > SparedBytes || SparedBytes == 0)
            {
                chosen.Add(bucket);
                rest -= bytes;
            }
        }

        return chosen;

        // A row's own size stands for the records of its blob, which are all that an empty object takes.
        static double BytesOf(ShardTally one) => (double)(ulong)one.Tally.ContentBytes + one.Tally.StoredBytes;
    }

    /// <summary>
    /// Rows from before a metadata restore may be all that is left of objects that were live. So at first they yield
    /// neither to space nor to a bucket's shorter retention.
    /// </summary>
    private async Task<HashSet<ShardTally>> FindHeldAsync(
        List<ShardTally> tallies, UndoPolicy policy, DateTimeOffset now, CancellationToken token)
    {
        var bornAt = await StoreProvenance.FindBornAtAsync(metadata.Settings, token) ?? now;
        var age = (now - bornAt).Duration();
        return age < RestoreHold && age < policy.Retention
            ? [.. tallies.Where(one => one.Tally.Rows > 0 && one.Tally.Oldest < bornAt)]
            : [];
    }

    private async ValueTask<BucketRecord?> FindDeletedAsync(BucketId id, CancellationToken token) =>
        _deleted.TryGetValue(id, out var known)
            ? known
            : _deleted[id] = await metadata.Trash.FindBucketAsync(id, token);

    private async Task<long> SweepAsync(IEnumerable<(ShardTally, DateTimeOffset)> due, CancellationToken token)
    {
        long released = 0;
        foreach (var (tally, before) in due)
        {
            released += await metadata.Trash.SweepAsync(tally, before, RowsOfRunMax, isEarly: false, token);
        }

        return released;
    }

    /// <summary>The bucket with the most loses its oldest rows, the same share in each shard.</summary>
    private async Task<long> TrimAsync(List<ShardTally> tallies, long excessBytes, CancellationToken token)
    {
        var largest = tallies.GroupBy(one => one.Bucket).MaxBy(bucket => bucket.Sum(one => one.Tally.StoredBytes))!;
        double share = Math.Min(0.5, (double)excessBytes / largest.Sum(one => one.Tally.StoredBytes));
        return (await Task.WhenAll(largest.Select(one => OrDefaultAsync(TrimOneAsync(one))))).Sum();

        async Task<long> TrimOneAsync(ShardTally one)
        {
            long rows = Math.Min(RowsOfRunMax, (long)Math.Ceiling(one.Tally.Rows * share));
            return await metadata.Trash.SweepAsync(one, DateTimeOffset.MaxValue, rows, isEarly: true, token);
        }
    }
}
