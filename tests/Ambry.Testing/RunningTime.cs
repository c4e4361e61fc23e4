namespace Ambry.Testing;

/// <summary>
/// Real time without the pauses in which this process did not run, for tests of timeouts over real sockets or threads.
/// A timer reads the clock often, and a gap between two readings counts for a limited time. Thread safe.
/// </summary>
public sealed class RunningTime : TimeProvider
{
    public static readonly RunningTime Instance = new();

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private readonly long _gapMax = System.TimestampFrequency / 20;
    private readonly Lock _gate = new();
    private readonly Lazy<ITimer> _ticks;
    private long _readAt = System.GetTimestamp();
    private long _paused;

    private RunningTime() => _ticks = new(() => System.CreateTimer(_ => GetTimestamp(), null, Tick, Tick));

    public override long GetTimestamp()
    {
        _ = _ticks.Value;
        lock (_gate)
        {
            long now = System.GetTimestamp();
            _paused += Math.Max(0, now - _readAt - _gapMax);
            _readAt = now;
            return now - _paused;
        }
    }

    /// <summary>A periodic timer only makes its owner read the clock, so it may run in real time.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        period > TimeSpan.Zero
            ? System.CreateTimer(callback, state, dueTime, period)
            : new Deadline(this, () => callback(state), dueTime);

    /// <summary>Fires once, and waits on if a pause took some of its time.</summary>
    private sealed class Deadline : ITimer
    {
        private readonly RunningTime _time;
        private readonly Action _fire;
        private readonly ITimer _timer;
        private volatile Tuple<long, TimeSpan>? _due;

        public Deadline(RunningTime time, Action fire, TimeSpan dueTime)
        {
            (_time, _fire) = (time, fire);
            _timer = System.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Change(dueTime, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _due = dueTime == Timeout.InfiniteTimeSpan ? null : Tuple.Create(_time.GetTimestamp(), dueTime);
            return _timer.Change(dueTime, Timeout.InfiniteTimeSpan);
        }

        public void Dispose() => _timer.Dispose();

        public ValueTask DisposeAsync() => _timer.DisposeAsync();

        private void OnTimer()
        {
            if (_due is not { } due)
            {
                return;
            }

            TimeSpan left = due.Item2 - _time.GetElapsedTime(due.Item1);
            if (left >= TimeSpan.FromMilliseconds(1))
            {
                _timer.Change(left, Timeout.InfiniteTimeSpan);
                return;
            }

            _fire();
        }
    }
}
