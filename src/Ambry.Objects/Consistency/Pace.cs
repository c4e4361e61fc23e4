namespace Ambry.Objects.Consistency;

/// <summary>
/// Keeps work to a rate: what was spent is waited for afterwards, once it amounts to something, so that an idle while
/// earns nothing. One task at a time.
/// </summary>
/// <param name="perSecond">0 for no limit.</param>
internal sealed class Pace(TimeProvider time, double perSecond)
{
    /// <summary>Shorter waits are less exact than what they are for.</summary>
    private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(20);

    private long _freeAt = time.GetTimestamp();

    public async ValueTask SpendAsync(double amount, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (perSecond <= 0)
        {
            return;
        }

        long now = time.GetTimestamp();
        _freeAt = Math.Max(_freeAt, now) + (long)(amount / perSecond * time.TimestampFrequency);
        var wait = time.GetElapsedTime(now, _freeAt);
        if (wait >= WaitMin)
        {
            await Task.Delay(wait, time, token);
        }
    }
}
