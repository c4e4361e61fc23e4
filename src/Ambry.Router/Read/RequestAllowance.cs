namespace Ambry.Router;

/// <summary>
/// A token bucket filled by requests, not by time, so that extra requests stay a fixed share of any load. Thread safe.
/// </summary>
internal sealed class RequestAllowance(double share, int burst)
{
    private double _tokens = burst;

    public void Earn() => TryAdd(share);

    public bool TrySpend() => TryAdd(-1);

    /// <summary>Returns an unused token.</summary>
    public void Refund() => TryAdd(1);

    private bool TryAdd(double tokens)
    {
        while (true)
        {
            double seen = Volatile.Read(ref _tokens);
            double next = Math.Min(seen + tokens, burst);
            if (next < 0 || next == seen || Interlocked.CompareExchange(ref _tokens, next, seen) == seen)
            {
                return next >= 0;
            }
        }
    }
}
