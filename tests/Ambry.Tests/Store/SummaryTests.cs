using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store;
using Ambry.Testing;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Store.StoreKit;

namespace Ambry.Tests.Store;

/// <summary>Stores of small segments. With tiny blobs, the index files have filters that go into stripes.</summary>
public sealed class SummaryTests
{
    private const string Summary = $"{Folder}/store.summary";
    private const string Second = $"{Folder}/log/0000000001.log";
    private const int Large = 30_000;
    private const int Tiny = 8;

    private readonly FakeTimeProvider _time = new(Start);
    private SimDisk _disk = new();
    private int _reads;

    [Fact]
    public async Task An_opening_touches_no_file_that_the_summary_has()
    {
        await FillAsync(0, 200, Large);
        List<string> opened = [];
        _disk.Opening = opened.Add;

        await using BlobStore store = await OpenAsync();

        opened.Count.ShouldBeLessThan(8);
        _reads.ShouldBeLessThan(20);
        await ShouldHoldAllAsync(store, 0, 200, Large);
        int calls = _disk.MutatingCalls;
        await SettleAsync(store);
        _disk.MutatingCalls.ShouldBe(calls);
    }

    [Theory]
    [InlineData("older copy")]
    [InlineData("other segment")]
    [InlineData("damaged header")]
    public async Task A_wrong_segment_is_found_after_the_start(string fault)
    {
        await FillAsync(0, 9, Large);
        byte[] older = _disk.Contents(Second);
        await FillAsync(9, 30, Large);
        _disk.Overwrite(Second, fault switch
        {
            "older copy" => older,
            "other segment" => _disk.Contents($"{Folder}/log/0000000002.log"),
            _ => [0, .. _disk.Contents(Second)[1..]],
        });

        await using (BlobStore store = await OpenAsync())
        {
            (await ErrorOfAsync(store, 15)).ShouldBe(fault == "damaged header" ? PeerError.None : PeerError.Corrupt);
            await SettleAsync(store);
            store.Status.State.ShouldBe(StoreState.Failed);
        }

        await using BlobStore again = await OpenAsync();
        again.Status.State.ShouldBe(StoreState.Quarantined);
    }

    [Theory]
    [InlineData(Summary)]
    [InlineData($"{Folder}/index/left.tmp")]
    [InlineData($"{Folder}/log/manifest.tmp")]
    public async Task A_store_opens_without_a_dispensable_file_that_cannot_be_examined(string file)
    {
        await FillAsync(0, 30, Large);
        _disk.Open(file, create: true).Dispose();
        _disk.Unexaminable = file;

        await using BlobStore store = await OpenAsync();

        await ShouldHoldAllAsync(store, 0, 30, Large);
    }

    [Fact]
    public async Task The_summary_is_renewed_where_an_open_file_cannot_be_replaced()
    {
        await FillAsync(0, 30, Large);
        byte[] former = _disk.Contents(Summary);
        _disk.Renaming = to =>
        {
            if (to == Summary && _disk.FileExists(to))
            {
                throw new FileInUseException("It is open.", null);
            }
        };

        await FillAsync(30, 30, Large);

        _disk.Contents(Summary).Length.ShouldBeGreaterThan(former.Length);
        _disk.ListFiles(Folder).ShouldNotContain(name => name.EndsWith(".tmp", StringComparison.Ordinal));
        await using BlobStore store = await OpenAsync();
        await ShouldHoldAllAsync(store, 0, 60, Large);
    }

    [Fact]
    public async Task A_missing_segment_is_found_at_the_start()
    {
        await FillAsync(0, 30, Large);
        _disk.Delete(Second);

        await using BlobStore store = await OpenAsync();

        store.Status.State.ShouldBe(StoreState.Quarantined);
    }

    [Fact]
    public async Task An_older_index_file_is_rebuilt_before_it_answers()
    {
        await FillAsync(0, 2, Large);
        string path = $"{Folder}/index/{_disk.ListFiles($"{Folder}/index")[0]}";
        byte[] older = _disk.Contents(path);
        await FillAsync(2, 30, Large);
        _disk.Overwrite(path, older);

        await using BlobStore store = await OpenAsync();

        await ShouldHoldAllAsync(store, 0, 32, Large);
    }

    [Fact]
    public async Task A_store_that_was_rolled_back_discards_a_newer_summary()
    {
        await FillAsync(0, 20, Large);
        SimDisk older = _disk.Copy();
        await FillAsync(20, 30, Large);
        older.Overwrite(Summary, _disk.Contents(Summary));
        _disk = older;

        await FillAsync(100, 30, Large);

        await using BlobStore store = await OpenAsync();
        await ShouldHoldAllAsync(store, 100, 30, Large);
    }

    [Fact]
    public async Task Filters_without_room_cost_one_read_and_return_when_there_is_room()
    {
        await FillAsync(0, 4000, Tiny, new FilterBudget(0));
        await FillAsync(4000, 3000, Tiny, new FilterBudget(0));
        var budget = new FilterBudget(100_000);
        budget.Exchange(0, 70_000, 70_000, takesPuts: false);
        await using (BlobStore store = await OpenAsync(budget))
        {
            budget.UsedBytes.ShouldBeLessThan(80_000);
            (await CountReadsOfMissesAsync(store)).ShouldBeInRange(100, 101);
            await ShouldHoldAllAsync(store, 0, 7000, Tiny);

            budget.Exchange(70_000, 0, 0, takesPuts: false);
            await SettleAsync(store);

            budget.UsedBytes.ShouldBeGreaterThan(25_000);
            (await CountReadsOfMissesAsync(store)).ShouldBeInRange(0, 1);
            await ShouldHoldAllAsync(store, 0, 7000, Tiny);

            budget.Exchange(0, 70_000, 70_000, takesPuts: false);
            await SettleAsync(store);
            (await CountReadsOfMissesAsync(store)).ShouldBeInRange(100, 101);
        }

        budget.UsedBytes.ShouldBe(70_000);
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(10_000, 0)]
    [InlineData(10_000, 1 << 20)]
    public async Task A_damaged_summary_hides_no_blob_and_is_replaced(int offset, long filterBytes)
    {
        await FillAsync(0, 2500, Tiny);
        byte[] intact = _disk.Contents(Summary);
        _disk.Overwrite(Summary, [.. intact[..offset], .. new byte[5000], .. intact[(offset + 5000)..]]);

        await using BlobStore store = await OpenAsync(new FilterBudget(filterBytes));

        await ShouldHoldAllAsync(store, 0, 2500, Tiny);
        await SettleAsync(store);
        await SettleAsync(store);
        _disk.Contents(Summary).AsSpan().SequenceEqual(intact).ShouldBeTrue();
    }

    [Fact]
    public async Task A_power_cut_at_any_step_of_a_compaction_and_a_new_summary_loses_nothing()
    {
        await FillAsync(0, 2000, Tiny);
        List<SimDisk> cuts = [];
        int seed = TestSeed.Value;
        await using (BlobStore store = await OpenAsync(new FilterBudget(0)))
        {
            await Task.WhenAll(Enumerable.Range(0, 300).Select(number => DeleteAsync(store, number)));
            _time.Advance(TimeSpan.FromDays(8));
            _disk.CallBegun = call => cuts.Add(_disk.CrashedCopy(seed + call));
            (await CompactionKit.CompactAsync(store)).RecordsDropped.ShouldBe(300);
            await SettleAsync(store);
        }

        foreach (SimDisk cut in cuts)
        {
            _disk = cut;
            await using BlobStore store = await OpenAsync(new FilterBudget(0));
            await SettleAsync(store);
            for (int number = 0; number < 2000; number += 23)
            {
                (await ErrorOfAsync(store, number))
                    .ShouldBe(number < 300 ? PeerError.Deleted : PeerError.None, $"seed {seed}");
            }
        }
    }

    private static async Task SettleAsync(BlobStore store)
    {
        for (int step = 0; await store.MaintainSummaryAsync(default) > 0; step++)
        {
            step.ShouldBeLessThan(100);
        }
    }

    private static async Task ShouldHoldAllAsync(BlobStore store, int first, int count, int bytes)
    {
        for (int number = first; number < first + count; number++)
        {
            await ShouldHoldAsync(store, number, Content(number, bytes));
        }
    }

    private async Task<int> CountReadsOfMissesAsync(BlobStore store)
    {
        _reads = 0;
        for (int number = 1; number <= 100; number++)
        {
            (await ErrorOfAsync(store, -number)).ShouldBe(PeerError.NotFound);
        }

        return _reads;
    }

    private async Task FillAsync(int first, int count, int bytes, FilterBudget? filters = null)
    {
        await using BlobStore store = await OpenAsync(filters);
        foreach (int[] some in Enumerable.Range(first, count).Chunk(bytes == Tiny ? 100 : 1))
        {
            await Task.WhenAll(some.Select(number => PutAsync(store, number, Content(number, bytes))));
        }

        await store.FlushIndexAsync(default);
        await SettleAsync(store);
    }

    private ValueTask<BlobStore> OpenAsync(FilterBudget? filters = null)
    {
        _reads = 0;
        _disk.ReadFault = _ =>
        {
            _reads++;
            return null;
        };
        var options = new BlobStoreOptions
        {
            PartitionId = Partition,
            CapacityBytes = 1L << 30,
            SegmentBytes = 256 << 10,
            IndexRollEntries = 700,
            SummaryFilesMin = 1,
            Filters = filters ?? new(long.MaxValue),
        };
        return StoreKit.OpenAsync(_disk, options, _time);
    }
}
