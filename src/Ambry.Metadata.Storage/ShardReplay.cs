using System.Threading.Channels;
using Ambry.Log;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Storage;

/// <summary>
/// Replays the node log into the shards on opening. One reader feeds a worker per shard, so shards fetch leaves in
/// parallel. Each shard gets its entries in log order; no order is needed across shards. Used once.
/// </summary>
internal sealed class ShardReplay(NodeLog log, IReadOnlyList<Shard> shards)
{
    /// <summary>Entries read ahead per shard; an entry is at most 2 MB, usually a few KB.</summary>
    private const int EntriesAhead = 16;

    private long _replayed;

    /// <returns>The number of entries.</returns>
    /// <exception cref="CorruptRecordException">An entry of an undamaged shard does not decode.</exception>
    public async Task<long> RunAsync(long from, CancellationToken token)
    {
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(token);
        var queues = shards.Select(_ => Channel.CreateBounded<ShardLogEntry>(EntriesAhead)).ToArray();
        var workers = shards.Select((shard, i) => WorkAsync(shard, queues[i].Reader, failed)).ToArray();
        // Wait for the workers even after a fault, because the caller closes the shards next.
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
                    // The log reuses the entry's memory at the next step.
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
        // Run in parallel with the other shards, if there is more than one thread.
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
            // The entry depends on lost data. This shard stays closed; the others continue.
            shard.Abandon(damage);
        }
    }
}
