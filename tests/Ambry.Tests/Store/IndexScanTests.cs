using Ambry.Store.Index;
using Shouldly;
using Xunit;
using static Ambry.Tests.Store.IndexKit;

namespace Ambry.Tests.Store;

/// <summary>Scans of a whole index in batches, as compaction and the scrubber run them.</summary>
public sealed class IndexScanTests
{
    [Fact]
    public async Task A_scan_that_reuses_its_batch_leaves_no_garbage_for_each_entry()
    {
        const int Count = 20_001;
        FakeLog log = LogOf(Count);
        using BlobIndex index = (await RecoverAsync(NewDisk(), log, rollEntries: 10_000)).Index;
        index.Files.ShouldBe(2);
        var batch = new List<IndexEntry>();
        await index.CollectSinceAsync(0, 4096, batch, default);
        (int thread, long before) = (Environment.CurrentManagedThreadId, GC.GetAllocatedBytesForCurrentThread());

        int found = 0;
        for (long next = 0; next < Count; found += batch.Count)
        {
            batch.Clear();
            next = await index.CollectSinceAsync(next, 4096, batch, default);
        }

        // The shared pool may have dropped its read buffer meanwhile.
        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(Count * IndexEntry.EncodedLength / 2);
        (found, Environment.CurrentManagedThreadId).ShouldBe((Count, thread));
    }

    [Theory]
    [InlineData(1, 100)]
    [InlineData(2, 98)]
    [InlineData(3, 50)]
    [InlineData(4, 10)]
    public async Task A_batch_has_the_next_entries_wherever_compaction_left_gaps(int seed, int keptPercent)
    {
        const int Count = 200;
        var random = new Random(seed);
        FakeLog log = LogOf(Count);
        log.Roll();
        IndexEntry[] kept =
        [
            .. Enumerable.Range(1, Count).Where(_ => random.Next(100) < keptPercent)
                .Select(lsn => Entry(random.Next(1000), lsn, segment: Compacted)),
        ];
        log.Commit(Compacted, 1, Count, kept);
        using BlobIndex index = (await RecoverAsync(NewDisk(), log, rollEntries: 60)).Index;
        index.Files.ShouldBePositive();

        for (long after = 0; after < Count; after++)
        {
            int max = random.Next(1, after % 2 == 0 ? 5 : 100);
            List<IndexEntry> batch = [kept[^1]];
            long covered = await index.CollectSinceAsync(after, max, batch, default);

            batch.ShouldBe([kept[^1], .. kept.Where(entry => entry.Lsn > after).Take(max)]);
            kept.Count(entry => entry.Lsn > after && entry.Lsn <= covered).ShouldBe(batch.Count - 1);
        }
    }

    private static FakeLog LogOf(int count)
    {
        var log = new FakeLog();
        for (int number = 0; number < count; number++)
        {
            log.Append(number);
        }

        return log;
    }
}
