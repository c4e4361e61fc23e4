namespace Ambry.Gateway;

/// <summary>Lets long background work see whether clients need the gateway. Thread safe.</summary>
public sealed class ClientLoad
{
    private long _begun;
    private long _ended;

    /// <summary>
    /// Returns a test for one caller: whether a request is running, or more than one has come since the last call. A
    /// light load therefore makes it true only now and then.
    /// </summary>
    public Func<bool> Watch()
    {
        long seen = Volatile.Read(ref _begun);
        return () =>
        {
            long ended = Volatile.Read(ref _ended);
            (long before, seen) = (seen, Volatile.Read(ref _begun));
            return seen > ended || seen > before + 1;
        };
    }

    internal void Begin() => Interlocked.Increment(ref _begun);

    internal void End() => Interlocked.Increment(ref _ended);
}
