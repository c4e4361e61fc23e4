using System.Threading.Channels;
using Ambry.Log;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Storage;

/// <summary>
/// Replays the node log into the shards of a mapping that opens: one reader of the log, one worker a shard, so that
/// shards wait for their leaves beside each other. Each shard meets its entries in log order; between shards there is
/// none to keep. Used once.
/// </summary>
internal sealed class ShardReplay(NodeLog log, IReadOnlyList<Shard> shards)
{
    /// <summary>Entries read ahead a shard; an entry is at most 2 MB, usually some KB.</summary>
    private const int EntriesAhead = 16;

    private long _replayed;

    /// <returns>How many entries there were.</returns>
    /// <exception cref="CorruptRecordException">An entry does not decode, and its shard is whole.</exception>
    public async Task<long> RunAsync(long from, CancellationToken token)
    {
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(token);
        var queues = shards.Select(_ => Channel.CreateBounded<ShardLogEntry>(EntriesAhead)).ToArray();
        var workers = shards.Select((shard, i) => WorkAsync(shard, queues[i].Reader, failed)).ToArray();
        // The workers end before this does, also after a fault: whoever opens the mapping closes the shards next.
        await Task.WhenAll([ReadAsync(from, queues, failed), .. workers]);
        return _replayed;
    }

    private async Task ReadAsync(long from, Channel<ShardLogEntry>[] queues, CancellationTokenSource failed)
    {
        try
        {
            await foreach (var entry in log.ReadFromAsync(from, failed.Token))
            {
                if (entry.Index > shards[entry.Shard].State.FlushedIndex)
                {
                    // The log's memory is its own again at the next step.
                    await queues[entry.Shard].Writer.WriteAsync(
                        new ShardLogEntry(entry.Index, entry.Batch.ToArray()), failed.Token);
                }
            }
        }
        finally
        {
            Array.ForEach(queues, queue => queue.Writer.TryComplete());
        }
    }

    private async Task WorkAsync(Shard shard, ChannelReader<ShardLogEntry> queue, CancellationTokenSource failed)
    {
        // Beside the others, where there is more than one thread.
        await Task.Yield();
        try
        {
            while (await queue.WaitToReadAsync(failed.Token))
            {
                while (queue.TryRead(out var entry))
                {
                    await ReplayAsync(shard, entry, failed.Token);
                }
            }
        }
        catch
        {
            await failed.CancelAsync();
            throw;
        }
    }

    private async ValueTask ReplayAsync(Shard shard, ShardLogEntry entry, CancellationToken token)
    {
        try
        {
            await shard.ReplayAsync(entry, token);
            Interlocked.Increment(ref _replayed);
        }
        catch (CorruptRecordException damage) when (shard.State.IsDamaged)
        {
            // The entry turns on what is lost. This shard stays shut, the others are not to suffer for it.
            shard.Abandon(damage);
        }
    }
}
