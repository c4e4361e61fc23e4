using Ambry.Store.Records;

namespace Ambry.Store;

/// <summary>
/// The wall clock of one store. It never falls below a reference time of compaction, so data that compaction found too
/// old stays too old even if the system clock is set back. Thread safe and lock-free.
/// </summary>
internal sealed class StoreClock(TimeProvider time)
{
    private long _floorMillis = long.MinValue;

    public long NowMillis => Math.Max(UnixMillis.From(time.GetUtcNow()), Volatile.Read(ref _floorMillis));

    public DateTimeOffset Now => UnixMillis.ToTime(NowMillis);

    /// <summary>Returns the current time and makes it the clock's floor.</summary>
    public DateTimeOffset Freeze()
    {
        long now = NowMillis;
        long floor = Volatile.Read(ref _floorMillis);
        while (floor < now)
        {
            long seen = Interlocked.CompareExchange(ref _floorMillis, now, floor);
            if (seen == floor)
            {
                break;
            }

            floor = seen;
        }

        return UnixMillis.ToTime(now);
    }
}
