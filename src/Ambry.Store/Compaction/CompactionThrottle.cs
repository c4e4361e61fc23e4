namespace Ambry.Store.Compaction;

/// <summary>
/// Rate-limits the background work of one disk. Each second, the rate halves if foreground latency is too high and
/// otherwise grows by an eighth of the maximum. A state machine driven by the clock. Guarded by <c>_gate</c>.
/// </summary>
public sealed class CompactionThrottle
{
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    // Shorter waits accumulate, because a timer costs more than a small record.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(5);

    // Timers are limited to seven weeks, which a rate of a few bytes per second would exceed.
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);

    private const int StepsToMax = 8;

    // Bounds the burst of a round that starts after a rest.
    private const long GrantedBytesMax = 256 << 20;

    private readonly Lock _gate = new();
    private readonly ThrottleOptions _options;
    private readonly ForegroundLatency? _latency;
    private readonly TimeProvider _time;
    private readonly long _start;
    private TimeSpan _windowEnd;
    private TimeSpan _due;
    private long _rate;
    private long _granted;

    public CompactionThrottle(ThrottleOptions options, ForegroundLatency? latency, TimeProvider time)
    {
        options.Validate();
        _options = options;
        _latency = latency;
        _time = time;
        _start = time.GetTimestamp();
        _windowEnd = Window;
        _rate = options.BytesPerSecondMax;
    }

    /// <summary>The present rate; 0 when there is no limit.</summary>
    public long BytesPerSecond
    {
        get
        {
            lock (_gate)
            {
                return _rate;
            }
        }
    }

    /// <summary>Lifts the limit while it returns true.</summary>
    public Func<bool>? IsUrgent { get; init; }

    /// <summary>Allows these bytes in addition to the rate.</summary>
    public void Grant(long bytes)
    {
        lock (_gate)
        {
            _granted = Math.Max(bytes, Math.Min(GrantedBytesMax, _granted + bytes));
        }
    }

    /// <summary>Counts bytes read or written and returns the delay before the next ones.</summary>
    public TimeSpan Charge(long bytes)
    {
        bool isUrgent = IsUrgent?.Invoke() == true;
        lock (_gate)
        {
            if (_options.BytesPerSecondMax == 0 || isUrgent)
            {
                return TimeSpan.Zero;
            }

            TimeSpan now = _time.GetElapsedTime(_start);
            AdaptLocked(now);
            long covered = Math.Min(bytes, _granted);
            (bytes, _granted) = (bytes - covered, _granted - covered);

            // Idle time earns no credit.
            TimeSpan from = _due > now ? _due : now;
            _due = from + TimeSpan.FromSeconds((double)bytes / _rate);
            TimeSpan wait = _due - now;
            return wait < ShortestWait ? TimeSpan.Zero : wait;
        }
    }

    /// <summary>Calls <see cref="Charge"/> and waits for the returned delay.</summary>
    public async ValueTask SpendAsync(long bytes, CancellationToken token)
    {
        for (TimeSpan wait = Charge(bytes); wait > TimeSpan.Zero; wait -= LongestWait)
        {
            await Task.Delay(wait < LongestWait ? wait : LongestWait, _time, token);
        }
    }

    private void AdaptLocked(TimeSpan now)
    {
        if (now < _windowEnd)
        {
            return;
        }

        _windowEnd = now + Window;
        bool busy = _latency is not null && _latency.TakePercentile() > _options.LatencyMax;
        _rate = busy
            ? Math.Max(_options.BytesPerSecondMin, _rate / 2)
            : _rate + Math.Min(
                _options.BytesPerSecondMax - _rate, Math.Max(1, _options.BytesPerSecondMax / StepsToMax));
    }
}
