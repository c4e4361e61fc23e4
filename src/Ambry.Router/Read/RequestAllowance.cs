namespace Ambry.Router;

/// <summary>
/// A token bucket filled by requests, not by time, so that extra requests stay a fixed share of any load. Thread safe.
/// </summary>
internal sealed class RequestAllowance(double share, int burst)
{
    private readonly Lock _gate = new();
    private double _tokens = burst;

    public void Earn()
    {
        lock (_gate)
        {
            _tokens = Math.Min(_tokens + share, burst);
        }
    }

    public bool TrySpend()
    {
        lock (_gate)
        {
            if (_tokens < 1)
            {
                return false;
            }

            _tokens--;
            return true;
        }
    }

    /// <summary>Returns an unused token.</summary>
    public void Refund()
    {
        lock (_gate)
        {
            _tokens = Math.Min(_tokens + 1, burst);
        }
    }
}
