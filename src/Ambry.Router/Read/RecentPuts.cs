using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The ids of the last puts, as a ring of hashes. Adding is cheap, because every put adds. A look-up searches the ring,
/// which only a read of an absent blob needs. With 10,000 entries, one look-up in 400,000 is a false positive.
/// Thread safe.
/// </summary>
internal sealed class RecentPuts(int capacity, TimeSpan kept, TimeProvider time)
{
    // Guards all fields.
    private readonly Lock _gate = new();
    private readonly int[] _hashes = new int[capacity];
    private readonly long[] _addedAt = new long[capacity];
    private long _count;

    public void Add(BlobId id)
    {
        long now = time.GetTimestamp();
        lock (_gate)
        {
            long at = _count++ % capacity;
            (_hashes[at], _addedAt[at]) = (id.Uuid.GetHashCode(), now);
        }
    }

    public bool MayContain(BlobId id)
    {
        lock (_gate)
        {
            Span<int> rest = _hashes.AsSpan(0, (int)Math.Min(_count, capacity));
            for (int at; (at = rest.LastIndexOf(id.Uuid.GetHashCode())) >= 0; rest = rest[..at])
            {
                if (time.GetElapsedTime(_addedAt[at]) < kept)
                {
                    return true;
                }
            }

            return false;
        }
    }
}
