namespace Ambry.Objects.Consistency;

/// <summary>
/// A rate limiter that waits after the work, once enough delay has accumulated. Idle time earns no credit. Thread safe,
/// under <c>_gate</c>.
/// </summary>
/// <param name="perSecond">0 for no limit.</param>
public sealed class RateLimit(TimeProvider time, double perSecond)
{
    /// <summary>Shorter waits are too imprecise.</summary>
    private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private long _freeAt = time.GetTimestamp();

    public double PerSecond => perSecond;

    public async ValueTask SpendAsync(double amount, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (perSecond <= 0)
        {
            return;
        }

        TimeSpan wait;
        lock (_gate)
        {
            long now = time.GetTimestamp();
            _freeAt = Math.Max(_freeAt, now) + (long)(amount / perSecond * time.TimestampFrequency);
            wait = time.GetElapsedTime(now, _freeAt);
        }

        if (wait >= WaitMin)
        {
            await Task.Delay(wait, time, token);
        }
    }
}
