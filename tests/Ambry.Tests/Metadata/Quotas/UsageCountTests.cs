using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.State;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Quotas;

/// <summary>Counting the data that was written before the counters existed.</summary>
public sealed class UsageCountTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_count_between_writes_is_exact_and_equal_on_every_replica(int seed) =>
        QuotaWorld.Run(seed, CountBetweenWritesAsync, shardCount: 1);

    [Fact]
    public void Nothing_new_is_written_while_a_replica_is_older() => QuotaWorld.Run(1, async world =>
    {
        var bucket = await world.BucketAsync("bucket");
        var gateway = world.NewGateway(new OlderReplica());

        await Assert.ThrowsAsync<IOException>(() => gateway.Quotas.SetAsync(bucket, new Quota(1), default).AsTask());
        var withAcl = world.Version(1) with { Fields = [new(VersionFields.Access, new byte[1])] };
        (await gateway.CommitObjectAsync(bucket, MetadataSamples.Key("k"), withAcl, default, default)).Error
            .ShouldBe(MetadataError.NotUpgraded);
        (await world.PutAsync(bucket, "k", 5, gateway)).ShouldBe(MetadataError.None);

        (await gateway.Quotas.ReadAsync(default)).ShouldBeNull();
        world.Store.States.Sum(state => state.Items().Count).ShouldBe(3, "the bucket, its number and the version");
    });

    private static async Task CountBetweenWritesAsync(QuotaWorld world)
    {
        // Few keys with many versions, so that the cursor rests inside a version chain.
        var bucket = await world.BucketAsync("bucket");
        await SetModeAsync(world, bucket, VersioningMode.Enabled);
        await Task.WhenAll(Enumerable.Range(0, 2500).Select(i => world.PutAsync(bucket, $"k{i % 3}", i)));
        await Task.WhenAll(Enumerable.Range(0, 2500).Select(i => world.PutAsync(bucket, $"k{i % 3}", i)));
        for (int step = 0; step < 3; step++)
        {
            (await world.Store.Quotas.ReadAsync(default)).ShouldBeNull();
            await world.Store.Shards[0].RunAsync(new CountUsageCommand());
            for (int i = 0; i < 150; i++)
            {
                await ChangeAsync(world, bucket, $"k{world.Random.Next(4)}");
            }
        }

        (await world.UsageAsync(bucket)).ShouldBe(await UsageScan.RunAsync(world.Store, bucket));
        var replica = new MemoryShardState(isDurable: true);
        await foreach (var entry in world.Store.Logs[0].ReadFromAsync(1, default))
        {
            // A new machine for each entry: nothing but the state may carry over.
            await new ShardMachine(replica, new BucketCache()).ApplyAsync(entry.Index, entry.Batch, default);
        }

        Rows(replica).SequenceEqual(Rows(world.Store.States[0])).ShouldBeTrue();

        static IEnumerable<string> Rows(MemoryShardState state) =>
            state.Items().Select(item => Convert.ToHexString([.. item.Key.Span, .. item.Value.Span]));
    }

    private static async Task SetModeAsync(QuotaWorld world, BucketRecord bucket, VersioningMode mode) =>
        await world.Store.SetBucketSettingAsync(
            bucket, BucketSettings.Versioning, BucketSettings.ToBytes(mode), default);

    private static async Task ChangeAsync(QuotaWorld world, BucketRecord bucket, string name)
    {
        var key = MetadataSamples.Key(name);
        var current = (await world.Store.FindObjectAsync(bucket, key, default)).Version;
        await (world.Random.Next(7) switch
        {
            0 => SetModeAsync(world, bucket, (VersioningMode)world.Random.Next(1, 3)),
            1 => world.DeleteAsync(bucket, name),
            2 => world.Store.DeleteVersionAsync(bucket, key, VersionRef.Null, default, default).AsTask(),
            3 when current is not null =>
                world.Store.DeleteVersionAsync(bucket, key, VersionRef.Of(current), default, default).AsTask(),
            4 => UploadAsync(world, bucket, world.Samples.Upload(name)),
            _ => world.PutAsync(bucket, name, world.Random.Next(1000)),
        });
    }

    private static async Task UploadAsync(QuotaWorld world, BucketRecord bucket, UploadRecord upload)
    {
        await world.Store.CreateUploadAsync(bucket, upload, default);
        PartRecord[] parts = [world.Samples.Part(1), world.Samples.Part(2), world.Samples.Part(2)];
        foreach (var part in parts)
        {
            await world.Store.PutPartAsync(bucket, upload.Key, upload.Id, part, default);
        }

        await (world.Random.Next(3) switch
        {
            0 => world.Store.AbortUploadAsync(bucket, upload.Key, upload.Id, default).AsTask(),
            1 => world.Store.CompleteUploadAsync(
                bucket, upload.Key, upload.Id, parts[..1], world.Version(5 << 20), default, default).AsTask(),
            _ => Task.CompletedTask,
        });
    }

    private sealed class OlderReplica : ICommandGate
    {
        public ValueTask<bool> IsKnownToAllAsync(int level, CancellationToken token) =>
            ValueTask.FromResult(level <= CommandLevel.ManySettings);
    }
}
