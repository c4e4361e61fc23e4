namespace Ambry.Store;

/// <summary>
/// The memory for the index filters of all stores of a process. A store that finds no room reads its filters from its
/// summary. The last quarter is for stores that take puts, because each put looks for its id. Thread safe.
/// </summary>
public sealed class FilterBudget(long bytesMax)
{
    private readonly Lock _gate = new();
    private long _usedBytes;
    private long _idleBytesMax = bytesMax / 4 * 3;

    public long UsedBytes => Interlocked.Read(ref _usedBytes);

    /// <summary>Changes a store's share to <paramref name="wanted"/> if that fits, and returns the new share.</summary>
    /// <param name="least">The share otherwise, which is granted in any case.</param>
    internal long Exchange(long held, long wanted, long least, bool takesPuts)
    {
        lock (_gate)
        {
            long granted = _usedBytes - held + wanted <= (takesPuts ? bytesMax : _idleBytesMax) ? wanted : least;
            if (takesPuts && granted < wanted && wanted <= bytesMax)
            {
                // The other stores give way at their next exchange.
                _idleBytesMax = Math.Min(_idleBytesMax, bytesMax - wanted);
            }

            _usedBytes += granted - held;
            return granted;
        }
    }
}
