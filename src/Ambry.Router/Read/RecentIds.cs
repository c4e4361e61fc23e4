using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>The ids of the last few seconds. Evicts the oldest when full. Thread safe; only adding locks.</summary>
internal sealed class RecentIds(int capacity, TimeSpan kept, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<BlobId, long> _addedAt = [];
    private readonly Queue<(BlobId Id, long AddedAt)> _order = new();

    public void Add(BlobId id)
    {
        long now = time.GetTimestamp();
        lock (_gate)
        {
            Trim(now);
            _addedAt[id] = now;
            _order.Enqueue((id, now));
        }
    }

    public void Remove(BlobId id) => _addedAt.TryRemove(id, out _);

    public bool Contains(BlobId id) => _addedAt.TryGetValue(id, out long at) && time.GetElapsedTime(at) < kept;

    /// <summary>Removes expired ids and makes room for one more.</summary>
    private void Trim(long now)
    {
        while (_order.TryPeek(out (BlobId Id, long AddedAt) oldest)
            && (_order.Count >= capacity || time.GetElapsedTime(oldest.AddedAt, now) >= kept))
        {
            _order.Dequeue();

            // It may have been removed, or added again later.
            if (_addedAt.TryGetValue(oldest.Id, out long at) && at == oldest.AddedAt)
            {
                Remove(oldest.Id);
            }
        }
    }
}
