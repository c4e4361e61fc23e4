using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Feed;

/// <summary>A small form of `bench feed --only raft`. Here a killed member also loses unsynced writes.</summary>
[Trait("Speed", "Slow")]
public sealed class FeedFailoverTests(ITestOutputHelper output)
{
    private const int Keys = 500;
    private const int Rounds = 40;
    private const int AttemptsMax = 100;

    [Fact]
    public async Task Every_change_has_one_record_in_order_although_leaders_crash()
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 2);
        await cluster.OpenAllAsync(3);
        await using var store = await cluster.ClientAsync([.. cluster.Nodes.Keys]);
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        await store.Feed.EnableAsync(default);
        var cursor = await store.Feed.GetHeadAsync(default);
        var samples = new MetadataSamples(1);
        int[] rounds = new int[Keys];
        for (int round = 0; round < Rounds; round++)
        {
            var victim = round is 10 or 25 ? await cluster.LeaderAsync(round % 2) : null;
            var writes = Task.WhenAll(Enumerable.Range(0, Keys).Select(
                key => PutAsync(store, bucket, key, samples.Version() with { SizeBytes = round })));
            if (victim is not null)
            {
                await cluster.KillAsync(victim.Self, seed: round);
                await writes;
                await cluster.OpenAsync(victim.Self);
                await cluster.UntilAsync(() => cluster.Nodes.Values.All(node => node.IsReady), "all to be ready");
            }

            await writes;
            cursor = await ReplayAsync(store.Feed, cursor, rounds);
            rounds.Distinct().ShouldHaveSingleItem().ShouldBe(round + 1);
        }
    }

    /// <summary>Each version has its round as its size.</summary>
    private static async Task<FeedCursor> ReplayAsync(ChangeFeed feed, FeedCursor cursor, int[] rounds)
    {
        await foreach (var batch in feed.ReadAllAsync(cursor, follows: false, default))
        {
            foreach (var record in batch.Records)
            {
                record.Position.Sequence.ShouldBe(cursor.Positions[record.Shard].Sequence + 1);
                record.SizeBytes.ShouldBe((long)rounds[int.Parse(record.Key.Span)]++);
                cursor = cursor.With(record.Shard, record.Position);
            }
        }

        return cursor;
    }

    private static async Task PutAsync(IMetadataStore store, BucketRecord bucket, int key, ObjectVersion version)
    {
        var error = MetadataError.Unavailable;
        for (int attempt = 0; attempt < AttemptsMax && error != MetadataError.None; attempt++)
        {
            error = (await store.CommitObjectAsync(bucket, MetadataSamples.Key($"{key}"), version, default, default))
                .Error;
        }

        error.ShouldBe(MetadataError.None);
    }
}
