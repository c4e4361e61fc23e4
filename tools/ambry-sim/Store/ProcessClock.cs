using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>The time of one process. Its timers wait while the process is stopped, and end with it.</summary>
/// <param name="skew">How far its wall clock is ahead.</param>
internal sealed class ProcessClock(SimTime time, TimeSpan skew) : TimeProvider
{
    /// <summary>They keep what waits for them alive, because a finalizer would wake it at a random moment.</summary>
    private readonly List<ITimer> _endedTimers = [];
    private TaskCompletionSource? _paused;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => time.TimestampFrequency;

    public bool HasEnded { get; private set; }

    /// <summary>Completes when the process runs. A process that has ended stays stopped.</summary>
    public Task Running => _paused?.Task ?? Task.CompletedTask;

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow() + skew;

    public override long GetTimestamp() => time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new ProcessTimer(this, time, () => callback(state), dueTime, period);

    /// <summary>As SIGSTOP does.</summary>
    public void Pause() => _paused ??= new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Resume()
    {
        if (!HasEnded)
        {
            Interlocked.Exchange(ref _paused, null)?.SetResult();
        }
    }

    public void End()
    {
        Pause();
        HasEnded = true;
    }

    /// <summary>Waits with a precision that <see cref="Task.Delay(TimeSpan, TimeProvider)"/> lacks.</summary>
    public Task WaitAsync(TimeSpan span)
    {
        var done = new TaskCompletionSource();
        CreateTimer(static state => ((TaskCompletionSource)state!).SetResult(), done, span, Timeout.InfiniteTimeSpan);
        return done.Task;
    }

    private sealed class ProcessTimer : ITimer
    {
        private readonly ProcessClock _clock;
        private readonly Action _callback;
        private readonly ITimer _timer;
        private bool _isOverdue;

        public ProcessTimer(ProcessClock clock, SimTime time, Action callback, TimeSpan dueTime, TimeSpan period)
        {
            (_clock, _callback) = (clock, callback);
            _timer = time.CreateTimer(static self => ((ProcessTimer)self!).Fire(), this, dueTime, period);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _isOverdue = false;
            return _timer.Change(dueTime, period);
        }

        public void Dispose()
        {
            _isOverdue = false;
            _timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Fire()
        {
            if (_clock.HasEnded)
            {
                Dispose();
                _clock._endedTimers.Add(this);
            }
            else if (_clock.Running.IsCompleted)
            {
                _callback();
            }
            else if (!_isOverdue)
            {
                _isOverdue = true;
                _ = FireLaterAsync();
            }
        }

        private async Task FireLaterAsync()
        {
            await _clock.Running;
            if (_isOverdue)
            {
                _isOverdue = false;
                _callback();
            }
        }
    }
}
