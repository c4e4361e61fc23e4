using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Bench.Engine;

/// <summary>
/// Synthetic replicas of a full hard disk, written by the real store: one with as many segments as a terabyte has, and
/// one with many index entries. The figures are counts of a <see cref="SeekingDisk"/>.
/// </summary>
internal sealed class DenseCase : IEngineCase
{
    private const int SegmentBytes = 64 << 10;
    private const int Gets = 2000;

    private static readonly TimeSpan SeekTime = TimeSpan.FromMilliseconds(8);

    public string Name => "dense";

    public async Task RunAsync(EngineContext context, CancellationToken token)
    {
        using var segments = new FileDisk(Path.Combine(context.Folder, "segments"));
        await MeasureStartAsync(context, segments, token);
        using var entries = new FileDisk(Path.Combine(context.Folder, "entries"));
        await MeasureFiltersAsync(context, entries, token);
    }

    private static ValueTask<BlobStore> OpenAsync(
        IDisk disk, long segmentBytes, FilterBudget? filters, CancellationToken token)
    {
        var options = new BlobStoreOptions
        {
            PartitionId = StoreFixture.IdOf(0).Partition,
            CapacityBytes = 1L << 40,
            SegmentBytes = segmentBytes,
            SummaryFilesMin = 1,
            Filters = filters ?? new(long.MaxValue),
        };
        return BlobStore.OpenAsync(options, disk, StoreFixture.Folder, TimeProvider.System, NullLogger.Instance, token);
    }

    private static async Task AddSegmentsAsync(IDisk disk, int count, CancellationToken token)
    {
        await using var store = await OpenAsync(new SeekingDisk(disk) { IsSparse = true }, SegmentBytes, null, token);
        byte[] zeros = new byte[SegmentBytes * 3 / 4];
        var properties = new BlobProperties(zeros.Length, DateTimeOffset.UnixEpoch);
        for (int i = 0; i < count; i++)
        {
            var put = new PutBlobRequest(StoreFixture.IdOf((int)store.PutCount), properties, default, zeros);
            Require(await store.PutAsync(put, token) == PeerError.None, "a put failed");
        }
    }

    private static async Task SettleAsync(BlobStore store, CancellationToken token)
    {
        while (await store.MaintainSummaryAsync(token) > 0)
        {
            token.ThrowIfCancellationRequested();
        }
    }

    private static void Require(bool holds, string fault)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"In the synthetic store, {fault}.");
        }
    }

    private async Task MeasureStartAsync(EngineContext context, FileDisk disk, CancellationToken token)
    {
        int count = context.Size(8000, 300);
        await AddSegmentsAsync(disk, count, token);
        var counted = new SeekingDisk(disk);
        await using (BlobStore store = await OpenAsync(counted, SegmentBytes, null, token))
        {
            context.Report.Add(Name, $"opening {count:N0} segments, no summary", "reads", [counted.Reads], null);
            context.Report.Add(Name, "the same", "seeks", [counted.Seeks], null);
            await SettleAsync(store, token);
        }

        await OpenSlowlyAsync(context, disk, "with a new summary", token);
        await AddSegmentsAsync(disk, count / 128, token);
        await OpenSlowlyAsync(context, disk, "just before the next summary", token);

        // A copy from before its record.
        using (IDiskFile older = disk.Open($"{StoreFixture.Folder}/log/0000000000.log", create: false))
        {
            older.Truncate(64);
        }

        counted = new SeekingDisk(disk);
        await using BlobStore damaged = await OpenAsync(counted, SegmentBytes, null, token);
        await SettleAsync(damaged, token);
        Require(damaged.Status.Reason?.Contains("older copy") == true, "an older copy was not found");
        context.Report.Add(Name, "finding an older copy after the start, at most", "seeks", [counted.Seeks], null);
    }

    private async Task OpenSlowlyAsync(EngineContext context, FileDisk disk, string when, CancellationToken token)
    {
        var slow = new SeekingDisk(disk) { SeekTime = SeekTime };
        long began = context.Time.GetTimestamp();
        await using BlobStore store = await OpenAsync(slow, SegmentBytes, null, token);
        double seconds = context.Time.GetElapsedTime(began).TotalSeconds;
        Require(store.Status.State == StoreState.Running, "the opening failed");
        context.Report.Add(Name, $"opening {when}", "reads", [slow.Reads], Target.Below(500));
        context.Report.Add(Name, $"opening {when}, 8 ms a seek", "s", [seconds], null);
    }

    private async Task MeasureFiltersAsync(EngineContext context, FileDisk disk, CancellationToken token)
    {
        int blobs = context.Size(1_000_000, 40_000);
        await using (var made = await OpenAsync(new SeekingDisk(disk) { IsSparse = true }, 4 << 20, null, token))
        {
            await StoreFixture.PutAsync(made, 0, blobs, bytes: 1, null, token);
            await made.FlushIndexAsync(token);
            await SettleAsync(made, token);
        }

        foreach ((string place, long bytes) in new[] { ("in memory", long.MaxValue), ("on disk", 0) })
        {
            var (counted, filters) = (new SeekingDisk(disk), new FilterBudget(bytes));
            await using BlobStore store = await OpenAsync(counted, 4 << 20, filters, token);
            await SettleAsync(store, token);
            double before = counted.Reads;
            for (int number = 0; number < blobs; number += blobs / Gets)
            {
                using var read = await store.GetAsync(new GetBlobRequest(StoreFixture.IdOf(number)), token);
                Require(read.Error == PeerError.None, "a get failed");
            }

            context.Report.Add(Name, $"filters {place}: a get", "reads", [(counted.Reads - before) / Gets], null);
            context.Report.Add(
                Name, $"filters {place}: their memory per blob", "bytes", [(double)filters.UsedBytes / blobs], null);
        }
    }
}
