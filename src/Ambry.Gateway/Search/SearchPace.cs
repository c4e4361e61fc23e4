namespace Ambry.Gateway.Search;

/// <summary>
/// Makes searches yield to clients: while the gateway serves requests, all searches together work for a quarter of the
/// time. Thread safe.
/// </summary>
internal sealed class SearchPace(GatewayMetrics metrics, TimeProvider time)
{
    private const int RestFactor = 3;

    /// <summary>A timer cannot keep the rest after less work.</summary>
    private static readonly TimeSpan WorkMin = TimeSpan.FromMilliseconds(5);

    /// <summary>A longer step has mostly waited, for an election or for the source of an import.</summary>
    private static readonly TimeSpan WorkMax = TimeSpan.FromMilliseconds(100);

    private int _running;

    // Only its changes matter, so a lost increment does no harm.
    private volatile int _requests;

    public void NoteRequest()
    {
        if (Volatile.Read(ref _running) > 0)
        {
            _requests++;
        }
    }

    public Turn Begin()
    {
        Interlocked.Increment(ref _running);
        return new Turn(this, metrics, time);
    }

    /// <summary>The time of one page. Not thread safe.</summary>
    internal sealed class Turn(SearchPace pace, GatewayMetrics metrics, TimeProvider time) : IDisposable
    {
        private readonly long _startedAt = time.GetTimestamp();
        private long _restedAt = time.GetTimestamp();
        private int _requests = pace._requests;

        public TimeSpan Elapsed => time.GetElapsedTime(_startedAt);

        /// <summary>Pauses if a request has come since the last pause began.</summary>
        public async ValueTask YieldAsync(CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            var worked = time.GetElapsedTime(_restedAt);
            if (worked < WorkMin)
            {
                return;
            }

            if (_requests != pace._requests)
            {
                _requests = pace._requests;
                var pause = (worked < WorkMax ? worked : WorkMax) * (((RestFactor + 1) * pace._running) - 1);
                metrics.SearchPaused(pause);
                await Task.Delay(pause, time, token);
            }
            else
            {
                // Cached keys need no wait, so a search could keep its thread from the first request.
                await Task.Yield();
            }

            _restedAt = time.GetTimestamp();
        }

        public void Dispose() => Interlocked.Decrement(ref pace._running);
    }
}
