using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Search;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;
using Ambry.Tests.Metadata.Engine;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Listings;

/// <summary>Listings over the real engine, with a cache of one leaf: every leaf that they need counts as a read.
/// </summary>
public sealed class ListingCostTests
{
    private static readonly BucketId Bucket = new(7);
    private static readonly ObjectVersion Live = new MetadataSamples(1).Version();
    private static readonly ObjectVersion Marker = Live with { Kind = VersionKind.DeleteMarker };

    private static readonly ObjectVersion Large = Live with
    {
        Parts = [.. Enumerable.Range(1, 5000).Select(number => new PartSummary(number, 8 << 20, "AAAAAA=="))],
    };

    private readonly EngineModel _model = new(new EngineDisk(), new Random(1)) { Options = new() { CacheBytes = 1 } };

    [Fact]
    public async Task Delete_markers_are_read_by_the_first_listing_only()
    {
        await using var engine = await FillAsync(3000, key => key % 1000 == 500 ? Live : Marker);
        (await ListAsync(engine)).Count.ShouldBe(3);

        long before = engine.LeavesRead;
        (await ListAsync(engine)).Count.ShouldBe(3);
        engine.LeavesRead.ShouldBe(before);
        (await ListAsync(engine, withVersions: true)).Count.ShouldBe(3000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Changes_among_delete_markers_are_listed_before_and_after_a_flush(int seed)
    {
        var random = new Random(seed);
        var live = new SortedSet<int>();
        await using var engine = await FillAsync(600, _ => Marker);
        for (int round = 0; round < 120; round++)
        {
            int key = random.Next(40) * 16;
            bool isLive = !live.Remove(key) && live.Add(key);
            _model.Apply(engine, Change(key, isLive ? Live : random.Next(2) == 0 ? Marker : null));
            if (random.Next(8) == 0)
            {
                await engine.FlushAsync(default);
            }

            (await ListAsync(engine)).Select(version => (int)version.Number).ShouldBe(live);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Parts_are_read_by_the_first_listing_only_and_passed_on_by_none(bool withVersions)
    {
        await using var engine = await FillAsync(30, _ => Large);
        (await ListAsync(engine, withVersions)).Select(version => version.Parts.Count).ShouldBe(new int[30]);

        long before = engine.LeavesRead;
        (await ListAsync(engine, withVersions)).Select(version => version.Parts.Count).ShouldBe(new int[30]);
        engine.LeavesRead.ShouldBe(before);
    }

    [Fact]
    public async Task A_listing_of_large_versions_keeps_the_null_version_apart()
    {
        await using var engine = await FillAsync(3, key => Large with { IsNull = key == 1 });
        await ListAsync(engine);
        (await ListAsync(engine, withVersions: true)).Select(version => version.IsNull).ShouldBe([false, true, false]);
    }

    [Fact]
    public async Task A_page_ends_with_the_item_that_reaches_its_size()
    {
        await using var engine = await FillAsync(30, _ => Large);
        var page = await engine.ScanPageAsync(new PageScan(default, default, Limit: 512), default);
        page.IsTruncated.ShouldBeTrue();
        page.Items.SkipLast(1).Sum(item => item.Value.Length).ShouldBeInRange(1, PageScan.BytesMax);
    }

    [Fact]
    public async Task A_search_leaves_the_cache_as_it_was()
    {
        await using var engine = await FillAsync(3000, _ => Live);
        await engine.ScanAsync(Change(0, null).Key, default, 1, default);
        var query = new SearchQuery(Bucket, new(default, default, new(), default, 0), default, ShardSearch.RowsMax);

        var page = await ShardQueries.AnswerAsync(engine, query, default);

        ShardSearch.ReadSummary(page, new(default, 0)).Examined.ShouldBe(3000);
        long before = engine.LeavesRead;
        await engine.GetAsync(Change(0, null).Key, default);
        engine.LeavesRead.ShouldBe(before);
    }

    private static ShardChange Change(int key, ObjectVersion? version) => new(
        StateKeys.Object(Bucket, MetadataSamples.Key($"{key:D6}")),
        version is null ? default(ReadOnlyMemory<byte>?) : VersionCodec.Encode(version with { Number = (ulong)key }));

    private static async Task<List<ObjectVersion>> ListAsync(ShardEngine engine, bool withVersions = false)
    {
        byte[] from = StateKeys.BucketPrefix(StateKeys.ObjectTable, Bucket);
        var query = new KeysQuery(
            StateKeys.ObjectTable, Bucket, from, StateKeys.Successor(from), 0, default, withVersions, 5000);
        var page = await KeyLister.ListAsync(engine, query, ShardQueries.AnswerBytesMax, default);
        page.IsTruncated.ShouldBeFalse();
        return [.. page.Rows.Select(row => StoredValues.Version(row.Value!.Value))];
    }

    private async Task<ShardEngine> FillAsync(int keys, Func<int, ObjectVersion> entryOf)
    {
        var engine = await _model.OpenAsync();
        _model.Apply(engine, [.. Enumerable.Range(0, keys).Select(key => Change(key, entryOf(key)))]);
        await engine.FlushAsync(default);
        return engine;
    }
}
