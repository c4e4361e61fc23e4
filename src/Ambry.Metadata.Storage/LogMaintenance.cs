using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Storage;

/// <summary>
/// Frees the part of the node log that every shard has flushed. An idle shard would pin the log forever, so it gets
/// no-op entries. Run by one loop.
/// </summary>
internal sealed class LogMaintenance(NodeLog log, IReadOnlyList<Shard> shards)
{
    /// <summary>
    /// How many entries an idle shard may lag. Each idle shard costs one no-op per this many entries.
    /// </summary>
    private const int MaxTrail = 1024;

    public async ValueTask RunOnceAsync(CancellationToken token)
    {
        foreach (var shard in shards)
        {
            token.ThrowIfCancellationRequested();
            if (shard.IsOpen && log.DurableIndex - shard.State.AppliedIndex > MaxTrail)
            {
                await shard.WakeAsync();
            }

            await shard.TruncateLogAsync(token);
        }
    }
}
