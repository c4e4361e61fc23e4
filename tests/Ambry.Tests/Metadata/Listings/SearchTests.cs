using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Search;
using Ambry.Metadata.State;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Remote;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Listings;

public sealed class SearchTests
{
    private static readonly BucketId Bucket = new(7);
    private static readonly ObjectVersion Live = new MetadataSamples(1).Version();

    [Theory]
    [InlineData("report", "a/Team-Report.png", true)]
    [InlineData("ÜBER", "grüße/über.txt", true)]
    [InlineData("a/t", "a/Team", true)]
    [InlineData("*.jpg", "a/b.JPG", true)]
    [InlineData("*.jpg", "a/b.jpg.bak", false)]
    [InlineData("img*.jpg", "2026/img_1.jpg", true)]
    [InlineData("img*.jpg", "2026/my-img.jpg", false)]
    [InlineData("2026/**1*", "2026/img_1.jpg", true)]
    [InlineData("ab*ba", "aba", false)]
    [InlineData("a.c", "abc", false)]
    public void A_name_is_a_part_or_a_pattern(string name, string key, bool matches) =>
        new ObjectFilter { Name = name }.MatchesName(Encoding.UTF8.GetBytes(key)).ShouldBe(matches);

    [Theory]
    [InlineData(1, SearchOrder.Name, int.MaxValue)]
    [InlineData(2, SearchOrder.Largest, 7)]
    [InlineData(3, SearchOrder.Newest, 7)]
    [InlineData(4, SearchOrder.Name, 0)]
    public async Task Steps_over_uneven_shards_see_each_current_object_once(int seed, SearchOrder order, int limit)
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 3 });
        var live = Fill(store, new Random(seed)).FindAll(one => one.Key.StartsWith("b/", StringComparison.Ordinal));
        var step = new SearchStep("b/"u8.ToArray(), default, new() { Name = "1", SizeMin = 2 }, order, limit);
        var (found, examined) = (new SearchTally(order, limit), 0L);
        do
        {
            var range = (await BucketSearch.StepAsync(store.Shards, Bucket, step, default, rows: 9)).Range!;
            found.Add(range.Matches);
            examined += range.Examined;
            live.Select(one => one.Key).Append("").ShouldContain(Encoding.UTF8.GetString(range.Last.Span));

            // A page resumes after the last object, and a step within a page after the last row.
            bool endsPage = seed % 2 == 0 && !range.Last.IsEmpty && !range.Next.IsEmpty;
            step = step with { After = endsPage ? range.Last : range.Next };
        }
        while (!step.After.IsEmpty);

        var all = live.Where(one => one.Key.Contains('1') && one.Size >= 2)
            .OrderBy(one => order == SearchOrder.Name ? 0 : order == SearchOrder.Largest ? -one.Size : one.Size)
            .ThenBy(one => one.Key, StringComparer.Ordinal).ToList();
        (examined, found.Count, found.SizeBytes).ShouldBe((live.Count, all.Count, all.Sum(one => one.Size)));
        found.ToList().Select(hit => Encoding.UTF8.GetString(hit.Key)).ShouldBe(all.Take(limit).Select(one => one.Key));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_shard_that_cannot_answer_fails_the_step(int shard)
    {
        await using var members = new ScriptedMembers(1, 2);
        members.Shards[shard].Refusal = MetadataError.NoLeader;

        (await BucketSearch.StepAsync(members.Shards, Bucket, new(default, default, new(), default, 1), default))
            .ShouldBe(new SearchResult(MetadataError.NoLeader, null));
    }

    /// <summary>Puts most keys into the last shard, so that ranges must shrink. Larger objects are older.</summary>
    private static List<(string Key, long Size)> Fill(InMemoryMetadataStore store, Random random)
    {
        List<(string, long)> live = [];
        for (int number = 1; number <= 400; number++)
        {
            var (key, size) = (MetadataSamples.Key($"{"abbc"[random.Next(4)]}/{number}"), random.Next(20));
            var version = Live with { SizeBytes = size, LastModified = Live.LastModified.AddDays(-size) };
            var current = random.Next(3) == 0 ? version with { Kind = VersionKind.DeleteMarker } : version;
            var older = Enumerable.Range(1, random.Next(5) == 0 ? 9 : 0)
                .Select(id => new ShardChange(StateKeys.Older(Bucket, key, (ulong)id), VersionCodec.Encode(version)));
            store.States[Math.Min(random.Next(6), 2)]
                .Apply(number, [new(StateKeys.Object(Bucket, key), VersionCodec.Encode(current)), .. older]);
            if (!current.IsDeleteMarker)
            {
                live.Add(($"{key}", size));
            }
        }

        return live;
    }
}
