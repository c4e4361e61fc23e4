using Ambry.Feed;
using Ambry.Feed.Delivery;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Shards;
using Ambry.Testing.Metadata;

namespace Ambry.Integration.Tests.Feed;

[Collection(nameof(FeedStores))]
public sealed class WorkerRestartTests(FeedStores stores)
{
    private const string Name = "restarted";

    private FeedServices Services => ((InProcessServer)stores.Here.Ambry).Node.Targets!.Services;

    [Fact]
    public async Task A_worker_that_stops_while_its_claim_is_stored_leaves_no_lease()
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 1 });
        await store.Feed.EnableAsync(default);
        await store.Feed.Readers.EnsureAsync(Name, await store.Feed.GetHeadAsync(default), default);
        FeedReader before = (await store.Feed.Readers.FindAsync(0, Name, default))!;
        using var stop = new CancellationTokenSource();
        await using var gateway = new RemoteStore(store, stop);
        await gateway.Feed.RefreshAsync(default);

        await new FeedWorker(Services with { Metadata = gateway }, await CreateStoppedTargetAsync(), 0)
            .RunAsync(stop.Token).WaitAsync(Poll.Limit);

        (await FindAsync()).Generation.ShouldNotBe(before.Generation, "the worker has not claimed the reader");
        await Poll.UntilAsync(
            async () => (await FindAsync()).LeaseEnd == DateTimeOffset.UnixEpoch, Poll.Limit, "the lease stays");

        async Task<FeedReader> FindAsync() => (await store.Feed.Readers.FindAsync(0, Name, default))!;
    }

    private async Task<RunningTarget> CreateStoppedTargetAsync()
    {
        var settings = new TargetSettings(new Dictionary<string, string>
        {
            ["endpoint"] = stores.There.Ambry.Endpoint,
            ["access_key"] = AmbryProcess.AccessKey,
            ["secret_key"] = AmbryProcess.SecretKey,
        });
        var target = new RunningTarget(Services, TargetDefinition.OfVariables(Name, S3Target.Type, settings));
        await target.DisposeAsync();
        return target;
    }

    private sealed class RemoteStore(InMemoryMetadataStore store, CancellationTokenSource stop)
        : ShardedMetadataStore([new StoppingShard(store.Shards[0], stop)], store.BucketCache, 0, null);

    /// <summary>As over a network, a cancelled call loses its answer. The first command stops the worker.</summary>
    private sealed class StoppingShard(IShard shard, CancellationTokenSource stop) : IShard
    {
        public int Number => shard.Number;

        public bool IsOpen => true;

        public async ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token)
        {
            CommandOutcome outcome = await shard.SubmitAsync(command, token);
            await stop.CancelAsync();
            token.ThrowIfCancellationRequested();
            return outcome;
        }

        public ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command) =>
            shard.SubmitWithRetryAsync(command);

        public ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            return shard.ReadAsync(query, token);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
