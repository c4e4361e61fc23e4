using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Refreshes the bucket cache and retries once when a shard reports a closed bucket. Another process may have closed
/// the bucket briefly to check that it is empty, or recreated it.
/// </summary>
internal sealed class BucketRetryShard(IShard shard, SystemView view) : IShard
{
    public int Number => shard.Number;

    public bool IsOpen => shard.IsOpen;

    public async ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token)
    {
        var outcome = await shard.SubmitAsync(command, token).ConfigureAwait(false);
        return outcome.Error == MetadataError.NoSuchBucket
            && await view.CatchUpAsync(token).ConfigureAwait(false) == MetadataError.None
            ? await shard.SubmitAsync(command, token).ConfigureAwait(false)
            : outcome;
    }

    public ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command) =>
        shard.SubmitWithRetryAsync(command);

    public async ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token)
    {
        var page = await shard.ReadAsync(query, token).ConfigureAwait(false);
        return page.Error == MetadataError.NoSuchBucket
            && await view.CatchUpAsync(token).ConfigureAwait(false) == MetadataError.None
            ? await shard.ReadAsync(query, token).ConfigureAwait(false)
            : page;
    }

    public ValueTask DisposeAsync() => shard.DisposeAsync();
}
