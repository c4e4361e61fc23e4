using Ambry.Metadata;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Listings;

public sealed class BucketListerTests(ITestOutputHelper output)
{
    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(16)]
    public async Task Any_listing_over_shards_says_what_a_walk_over_all_names_says(int shards)
    {
        int seed = TestSeed.Value;
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        for (int round = 0; round < 12; round++)
        {
            var model = new ListingModel(random, shards);
            model.Fill(random.Next(250));
            for (int i = 0; i < 25; i++)
            {
                var range = model.RandomRange();
                int limit = random.Next(1, 40);
                var expected = model.Expected(range);
                var listed = await ListAsync(model.Shards, range, limit);
                listed.Error.ShouldBe(MetadataError.None);
                Shown(listed).ShouldBe(expected.Take(limit), $"seed {seed}, {range}");
                listed.IsTruncated.ShouldBe(expected.Count > limit, $"seed {seed}, {range}");
            }
        }
    }

    [Fact]
    public async Task Page_after_page_gives_each_name_once()
    {
        int seed = TestSeed.Value;
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        for (int round = 0; round < 20; round++)
        {
            var model = new ListingModel(random, 4);
            model.Fill(200);
            var range = model.RandomRange() with { After = default, WithVersions = false };
            var all = new List<(string, bool)>();
            ListedKeys<ListedKey> page;
            do
            {
                page = await ListAsync(model.Shards, range, random.Next(1, 30));
                all.AddRange(Shown(page));
                range = range with { After = page.Items.Count > 0 ? page.Items[^1].Name : default };
            }
            while (page.IsTruncated);

            all.ShouldBe(model.Expected(range with { After = default }), $"seed {seed}");
        }
    }

    [Fact]
    public async Task A_shard_that_cannot_answer_fails_the_listing()
    {
        var model = new ListingModel(new Random(1), 4);
        model.Fill(100);
        model.Shards[2].Error = MetadataError.NoLeader;
        var range = new ListRange(StateKeys.ObjectTable, ListingModel.Bucket, default, default, default);
        (await ListAsync(model.Shards, range, 10)).Error.ShouldBe(MetadataError.NoLeader);
    }

    [Fact]
    public async Task A_page_over_many_shards_asks_each_for_about_its_share()
    {
        var shards = Enumerable.Range(0, 16).Select(i => new PagedShard(i, new Quiescence())).ToList();
        for (int i = 0; i < 4000; i++)
        {
            var key = new ObjectKey(System.Text.Encoding.UTF8.GetBytes($"name/{i:d6}"));
            shards[i % 16].Set(StateKeys.Object(ListingModel.Bucket, key), [2, (byte)VersionKind.Object]);
        }

        var range = new ListRange(StateKeys.ObjectTable, ListingModel.Bucket, default, default, default);
        var listed = await ListAsync(shards, range, 1000);

        listed.Items.Count.ShouldBe(1000);
        listed.IsTruncated.ShouldBeTrue();
        shards.Sum(shard => shard.Asked.Sum()).ShouldBeLessThan(1600);
        shards.ShouldAllBe(shard => shard.Asked.Count == 1);
    }

    [Theory]
    [InlineData(0, 3000)]
    [InlineData(3, 3000)]
    [InlineData(300, 66_000)]
    public async Task A_delimited_page_over_64_shards_asks_for_few_rows_in_few_requests(int folders, int rowsMax)
    {
        var random = new Random(1);
        var shards = Enumerable.Range(0, 64).Select(i => new PagedShard(i, new Quiescence())).ToList();
        for (int i = 0; i < 4000; i++)
        {
            var key = MetadataSamples.Key(i < folders ? $"{i:d4}/a" : $"k{i}");
            (i < folders ? shards : [shards[random.Next(64)]])
                .ForEach(shard => shard.Set(StateKeys.Object(ListingModel.Bucket, key), [2, (byte)VersionKind.Object]));
        }

        var range = new ListRange(StateKeys.ObjectTable, ListingModel.Bucket, default, "/"u8.ToArray(), default);

        (await ListAsync(shards, range, 1000)).Items.Count.ShouldBe(1000);
        output.WriteLine($"{shards.Sum(shard => shard.Asked.Sum())} rows");
        shards.Sum(shard => shard.Asked.Sum()).ShouldBeLessThan(rowsMax);
        shards.ShouldAllBe(shard => shard.Asked.Count <= 2);
    }

    [Fact]
    public async Task Names_that_lie_in_one_shard_are_read_ahead_in_pages()
    {
        var shards = Enumerable.Range(0, 4).Select(i => new PagedShard(i, new Quiescence())).ToList();
        for (int i = 0; i < 4000; i++)
        {
            var key = new ObjectKey(System.Text.Encoding.UTF8.GetBytes($"name/{i:d6}"));
            shards[3].Set(StateKeys.Object(ListingModel.Bucket, key), [2, (byte)VersionKind.Object]);
        }

        var range = new ListRange(StateKeys.ObjectTable, ListingModel.Bucket, default, default, default);
        var listed = await ListAsync(shards, range, 1000);

        listed.Items.Count.ShouldBe(1000);
        shards[3].Asked.Count.ShouldBeGreaterThan(1);
        shards[3].Asked.Sum().ShouldBeLessThan(2000);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public Task A_version_that_stays_is_listed_once_while_others_come_and_go(string delimiter) =>
        ListChangingAsync(TestSeed.Value, delimiter);

    /// <summary>Within one read a newer version came and went.</summary>
    [Fact]
    public Task A_version_that_is_current_again_is_listed_once() => ListChangingAsync(seed: 1276053, "/");

    private async Task ListChangingAsync(int seed, string delimiter)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        for (int round = 0; round < 300; round++)
        {
            var shard = new ChangingVersions(random);
            await shard.FillAsync();
            var range = new ListRange(
                StateKeys.ObjectTable,
                ChangingVersions.Bucket,
                default,
                System.Text.Encoding.UTF8.GetBytes(delimiter),
                default,
                WithVersions: true);

            var listed = await ListAsync([shard], range, 1000);

            listed.Error.ShouldBe(MetadataError.None);
            var versions = listed.Items.ConvertAll(name => StoredValues.VersionNumber(name.Row.Value!.Value));
            versions.ShouldBeUnique($"seed {seed}, round {round}");
            shard.Lasting.Except(versions).ShouldBeEmpty($"seed {seed}, round {round}");
        }
    }

    private static ValueTask<ListedKeys<ListedKey>> ListAsync(IReadOnlyList<IShard> shards, ListRange range, int max) =>
        BucketLister.ListAsync(shards, range, max, (name, row) => new ListedKey(name, row), None);

    private static List<(string Name, bool IsPrefix)> Shown(ListedKeys<ListedKey> listed) =>
        listed.Items.ConvertAll(name => (Convert.ToHexString(name.Name.Span), name.Row.Value is null));

    private readonly record struct ListedKey(ReadOnlyMemory<byte> Name, ShardRow Row);

    /// <summary>Every page whole and at once.</summary>
    private sealed class Quiescence : Random
    {
        public override int Next(int maxValue) => maxValue > 3 ? 8 : 1;
    }
}
