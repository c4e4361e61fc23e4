using Ambry.Metadata.Storage.Snapshots;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// A shard as of one flush. Each leaf is read in a separate job on the engine thread, so a snapshot never blocks the
/// shard for longer than one fetch. One reader at a time; releasing is idempotent.
/// </summary>
internal sealed class EngineSnapshot(EngineSnapshots source, LeafDirectory directory, long index) : IShardSnapshot
{
    private int _isReleased;

    public long Index => index;

    public async ValueTask<IReadOnlyList<ShardItem>> ReadAsync(
        ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isReleased) != 0, this);
        var items = new List<ShardItem>();
        long bytes = 0;
        for (LeafPlace? place = directory.Find(after.Span); place is { } here; place = directory.Next(here))
        {
            var run = await source.ReadPinnedAsync(directory[here], token).ConfigureAwait(false);
            for (int i = FirstBehind(run, after); i < run.Count; i++)
            {
                var item = run[i];
                bytes += LeafSplit.Size(item);
                if (items.Count > 0 && bytes > bytesMax)
                {
                    return items;
                }

                items.Add(item);
            }
        }

        return items;
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 0)
        {
            await source.ReleaseAsync(index).ConfigureAwait(false);
        }
    }

    /// <summary>The index at which to resume. The empty key sorts before all others.</summary>
    private static int FirstBehind(SortedBlock run, ReadOnlyMemory<byte> after)
    {
        if (after.IsEmpty)
        {
            return 0;
        }

        int found = run.Find(after.Span);
        return found >= 0 ? found + 1 : ~found;
    }
}
