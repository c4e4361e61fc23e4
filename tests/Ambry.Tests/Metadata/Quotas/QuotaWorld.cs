using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Testing.Metadata;
using Ambry.Testing.Simulation;

namespace Ambry.Tests.Metadata.Quotas;

/// <summary>Shards in memory, and gateways whose calls are delayed and lost. For one thread only.</summary>
internal sealed class QuotaWorld(int seed, int shardCount = 4)
{
    public InMemoryMetadataStore Store { get; } = InMemoryMetadataStore.Create(
        new MetadataOptions { ShardCount = shardCount });

    public MetadataSamples Samples { get; } = new(seed);

    public Random Random { get; } = new(seed);

    /// <summary>The chance that a gateway fails before or after a quota command.</summary>
    public double Loss { get; set; }

    public Action? AfterCommand { get; set; }

    /// <summary>The rows of all shards at this moment.</summary>
    public Usage Stored => Usage.Sum(Store.States.SelectMany(state => state.Items())
        .Where(item => item.Key.Span[0] == StateKeys.ObjectTable)
        .Select(item => Usage.Of(StoredValues.Version(item.Value))));

    public static void Run(int seed, Func<QuotaWorld, Task> test, int shardCount = 4) => OneThread.Run(
        async () =>
        {
            var world = new QuotaWorld(seed, shardCount);
            await test(world);
            await world.Store.DisposeAsync();
        },
        seed);

    public ShardedMetadataStore NewGateway(ICommandGate? gate = null) =>
        new Gateway([.. Store.Shards.Select(shard => new Link(this, shard))], Store.BucketCache, gate);

    public async Task<BucketRecord> BucketAsync(string name, string owner = "ann", int shards = 0) =>
        (await Store.CreateBucketAsync(name, owner, "r", shards, MetadataSamples.Time, default)).Bucket!;

    public ObjectVersion Version(long size) => Samples.Version() with { SizeBytes = size };

    public async Task<MetadataError> PutAsync(BucketRecord bucket, string key, long size, IMetadataStore? via = null)
    {
        via ??= Store;
        return (await via.CommitObjectAsync(bucket, MetadataSamples.Key(key), Version(size), default, default)).Error;
    }

    public async Task DeleteAsync(BucketRecord bucket, string key) => await Store.DeleteObjectAsync(
        bucket, MetadataSamples.Key(key), default, new MarkerSeed(Samples.Id(), MetadataSamples.Time, "o"), default);

    public async Task<Usage> UsageAsync(BucketRecord bucket) =>
        (await Store.Quotas.ReadAsync(default))!.Buckets.Single(line => line.Bucket == bucket.Name).Used;

    private sealed class Gateway(IReadOnlyList<IShard> shards, BucketCache buckets, ICommandGate? gate)
        : ShardedMetadataStore(shards, buckets, 0, null, gate);

    private sealed class Link(QuotaWorld world, IShard shard) : IShard
    {
        public int Number => shard.Number;

        public bool IsOpen => true;

        public async ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token)
        {
            await DelayAsync();
            var outcome = await shard.SubmitAsync(command, token);
            world.AfterCommand?.Invoke();
            return outcome;
        }

        public async ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command)
        {
            bool isLost = world.Random.NextDouble() < world.Loss;
            var outcome = isLost && world.Random.Next(2) == 0 ? default : await SubmitAsync(command, default);
            return isLost ? new CommandOutcome(MetadataError.Unavailable) : outcome;
        }

        public async ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token)
        {
            await DelayAsync();
            return await shard.ReadAsync(query, token);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private async Task DelayAsync()
        {
            for (int turns = world.Random.Next(world.Random.Next(20) == 0 ? 300 : 5); turns > 0; turns--)
            {
                await Task.Yield();
            }
        }
    }
}
