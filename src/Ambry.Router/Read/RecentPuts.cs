using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The ids of the last puts, as a ring of hashes. Adding is cheap, because every put adds. A look-up searches the ring,
/// which only a read of an absent blob needs. With 10,000 entries, one look-up in 400,000 is a false positive.
/// Thread safe without a lock.
/// </summary>
internal sealed class RecentPuts(int capacity, TimeSpan kept, TimeProvider time)
{
    private readonly int[] _hashes = new int[capacity];
    private readonly long[] _addedAt = new long[capacity];
    private long _count;

    public void Add(BlobId id)
    {
        long at = (Interlocked.Increment(ref _count) - 1) % capacity;

        // The time comes first, so that a look-up never finds this hash with an older one.
        Volatile.Write(ref _addedAt[at], time.GetTimestamp());
        Interlocked.Exchange(ref _hashes[at], id.Uuid.GetHashCode());
    }

    public bool MayContain(BlobId id)
    {
        Span<int> rest = _hashes.AsSpan(0, (int)Math.Min(Volatile.Read(ref _count), capacity));
        for (int at; (at = rest.LastIndexOf(id.Uuid.GetHashCode())) >= 0; rest = rest[..at])
        {
            if (time.GetElapsedTime(Volatile.Read(ref _addedAt[at])) < kept)
            {
                return true;
            }
        }

        return false;
    }
}
