using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// A shard as of one log entry that need not be flushed: a view's active memtable over the leaves that its immutable
/// memtable leads to. The first read waits for that flush. One reader at a time; releasing is idempotent.
/// </summary>
internal sealed class CapturedSnapshot(EngineSnapshots source, SnapshotRequest leaves, Memtable changes, long index)
    : IShardSnapshot
{
    private EngineSnapshot? _below;
    private int _isReleased;

    public long Index => index;

    public async ValueTask<IReadOnlyList<ShardItem>> ReadAsync(
        ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isReleased) != 0, this);
        if (_below is null)
        {
            var (directory, flushed) = await leaves.Task.WaitAsync(token).ConfigureAwait(false);
            Invariant.Check(flushed == leaves.Index);
            _below = new EngineSnapshot(source, directory, flushed);
        }

        while (true)
        {
            var page = await _below.ReadAsync(after, bytesMax, token).ConfigureAwait(false);

            // A release meanwhile may have freed the leaves.
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _isReleased) != 0, this);
            var items = Merge(page, after, bytesMax);
            if (items.Count > 0 || page.Count == 0)
            {
                return items;
            }

            after = page[^1].Key;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 0 && !leaves.TrySetCanceled()
            && leaves.Task.IsCompletedSuccessfully)
        {
            await source.ReleaseAsync(leaves.Index).ConfigureAwait(false);
        }
    }

    /// <summary>Applies the changes up to the page's last key, or all further ones after the last page.</summary>
    private List<ShardItem> Merge(IReadOnlyList<ShardItem> page, ReadOnlyMemory<byte> after, int bytesMax)
    {
        var items = new List<ShardItem>(page.Count);
        var cursor = changes.Seek(after.IsEmpty ? after : (byte[])[.. after.Span, 0]);
        long bytes = 0;
        for (int i = 0; page.Count == 0 ? !cursor.IsAtEnd : i < page.Count;)
        {
            int order = page.Count == 0 ? -1
                : cursor.IsAtEnd ? 1
                : cursor.Current.Key.Span.SequenceCompareTo(page[i].Key.Span);
            var (key, value) = order > 0 ? new ShardChange(page[i].Key, page[i].Value) : cursor.Current;
            i += order >= 0 ? 1 : 0;
            if (order <= 0)
            {
                cursor.MoveNext();
            }

            if (value is { } present)
            {
                var item = new ShardItem(key, present);
                bytes += LeafSplit.Size(item);
                if (items.Count > 0 && bytes > bytesMax)
                {
                    break;
                }

                items.Add(item);
            }
        }

        return items;
    }
}
