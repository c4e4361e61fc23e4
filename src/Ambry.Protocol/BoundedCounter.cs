namespace Ambry.Protocol;

/// <summary>A count with an upper bound. Thread safe without a lock; each change is a full memory barrier.</summary>
public sealed class BoundedCounter(long max)
{
    private long _value;

    public long Value => Volatile.Read(ref _value);

    /// <summary>Adds the amount unless the count would pass its bound.</summary>
    public bool TryAdd(long amount)
    {
        for (long seen = Value; seen + amount <= max; seen = Value)
        {
            if (Interlocked.CompareExchange(ref _value, seen + amount, seen) == seen)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the new count.</summary>
    public long Subtract(long amount) => Interlocked.Add(ref _value, -amount);
}
