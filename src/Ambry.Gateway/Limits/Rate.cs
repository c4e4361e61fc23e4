using System.Threading.RateLimiting;

namespace Ambry.Gateway.Limits;

/// <summary>
/// A token bucket that holds one second's requests or bytes. Once disposed it limits nothing, because requests may
/// still hold it when its rule changes. Thread safe under <c>_gate</c>.
/// </summary>
internal sealed class Rate : IDisposable
{
    /// <summary>New transfers are refused while the running ones wait this long for each slice.</summary>
    private const int BacklogSecondsMax = 4;

    private readonly Lock _gate = new();
    private readonly int _tokensPerSecond;

    /// <summary>What a token stands for. The limiter counts in 32 bits.</summary>
    private readonly long _unit;
    private TokenBucketRateLimiter? _bucket;

    public Rate(long perSecond)
    {
        _unit = 1 + (perSecond >> 30);
        _tokensPerSecond = (int)(perSecond / _unit);
        Slice = (int)Math.Clamp(perSecond / 32, 1, 256 * 1024);
        _bucket = new TokenBucketRateLimiter(new()
        {
            TokenLimit = _tokensPerSecond,
            TokensPerPeriod = _tokensPerSecond,
            ReplenishmentPeriod = TimeSpan.FromSeconds(1),
            AutoReplenishment = false,
            QueueLimit = int.MaxValue,
        });
    }

    /// <summary>The most that a transfer takes at once, so that concurrent ones take turns.</summary>
    public int Slice { get; }

    public bool IsBacklogged() => CountAwaited() > (long)BacklogSecondsMax * _tokensPerSecond;

    /// <summary>The tokens that callers wait for.</summary>
    public long CountAwaited()
    {
        lock (_gate)
        {
            return _bucket?.GetStatistics()?.CurrentQueuedCount ?? 0;
        }
    }

    /// <summary>Adds the tokens of the time since the last call.</summary>
    public void Replenish() => _bucket?.TryReplenish();

    public bool TryTake()
    {
        lock (_gate)
        {
            return _bucket?.AttemptAcquire().IsAcquired ?? true;
        }
    }

    /// <summary>Disposing ends the wait.</summary>
    public ValueTask<RateLimitLease> TakeAsync(int amount, CancellationToken token)
    {
        var tokens = (int)Math.Min(_tokensPerSecond, (amount + _unit - 1) / _unit);
        lock (_gate)
        {
            return _bucket?.AcquireAsync(tokens, token) ?? default;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _bucket?.Dispose();
            _bucket = null;
        }
    }
}
