namespace Ambry.Protocol;

/// <summary>
/// Tracks whether a process is idle, and paces its background loops; see ADR 0107. Every cause of background work
/// calls <see cref="Note"/>. The process then stays active for a while, so the call may come shortly before the work
/// is visible. Thread safe; guarded by <c>_gate</c>.
/// </summary>
/// <param name="idleAfter">The time without a note after which the process is idle; null for never.</param>
public sealed class ProcessActivity(TimeProvider time, TimeSpan? idleAfter = null)
{
    /// <summary>Longer than every back-off of a worker, and than the delay of a checkpoint or a fence.</summary>
    public static readonly TimeSpan IdleAfter = TimeSpan.FromMinutes(1);

    /// <summary>The loops of an idle process share ticks, because a wake-up costs more than most runs.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait for work. It bounds the delay of work that only the time makes due.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly long _startedAt = time.GetTimestamp();
    private readonly Dictionary<long, Waiters> _ticks = [];
    private long _activeAt = time.GetTimestamp();

    // Spares all but the first note since the last question the lock and the clock.
    private volatile bool _isNoted;

    public bool IsIdle
    {
        get
        {
            lock (_gate)
            {
                return IsIdleLocked();
            }
        }
    }

    /// <summary>Makes the process active, and ends every wait for work. Runs no waiter on this thread.</summary>
    public void Note()
    {
        if (_isNoted)
        {
            return;
        }

        lock (_gate)
        {
            _isNoted = true;
            foreach (Waiters waiters in _ticks.Values)
            {
                waiters.ForWork?.SetResult();
                waiters.ForWork = null;
            }
        }
    }

    /// <summary>For a wait with its own timer. In an idle process it then ends with a tick, and hardly later.</summary>
    public TimeSpan Align(TimeSpan pause) =>
        pause >= Tick && IsIdle ? TimeTo(NearestTick(pause - (Tick * 0.4))) : pause;

    /// <summary>Waits for the pause. An idle process rounds the end of a short one to the nearest tick.</summary>
    public Task PauseAsync(TimeSpan pause, CancellationToken token)
    {
        lock (_gate)
        {
            if (pause < Tick || pause > IdleAfter || !IsIdleLocked())
            {
                return Task.Delay(pause, time, token);
            }

            return WaitAsync(FindLocked(NearestTick(pause)).ForTime, token);
        }
    }

    /// <summary>
    /// Waits for the pause. An idle process waits for a note instead, or for the next multiple of the limit.
    /// </summary>
    /// <param name="limit">A whole number of ticks.</param>
    public Task WaitForWorkAsync(TimeSpan pause, TimeSpan limit, CancellationToken token)
    {
        lock (_gate)
        {
            if (!IsIdleLocked())
            {
                return Task.Delay(pause, time, token);
            }

            long period = limit.Ticks / Tick.Ticks;
            Waiters waiters = FindLocked(((NearestTick(TimeSpan.Zero) / period) + 1) * period);
            return WaitAsync(waiters.ForWork ??= new(TaskCreationOptions.RunContinuationsAsynchronously), token);
        }
    }

    private static Task WaitAsync(TaskCompletionSource signal, CancellationToken token) =>
#pragma warning disable RS0030 // A simulated process is never idle.
        signal.Task.WaitAsync(token);
#pragma warning restore RS0030 // End of the wait.

    private long NearestTick(TimeSpan after) => (long)Math.Round((time.GetElapsedTime(_startedAt) + after) / Tick);

    private TimeSpan TimeTo(long tick) =>
        TimeSpan.FromMilliseconds(Math.Max(1, ((Tick * tick) - time.GetElapsedTime(_startedAt)).TotalMilliseconds));

    private bool IsIdleLocked()
    {
        if (_isNoted)
        {
            _isNoted = false;
            _activeAt = time.GetTimestamp();
        }

        return time.GetElapsedTime(_activeAt) >= idleAfter;
    }

    private Waiters FindLocked(long tick)
    {
        if (!_ticks.TryGetValue(tick, out Waiters? waiters))
        {
            ITimer timer = time.CreateTimer(_ => OnTick(tick), null, TimeTo(tick), Timeout.InfiniteTimeSpan);
            _ticks[tick] = waiters = new Waiters(timer);
        }

        return waiters;
    }

    private void OnTick(long tick)
    {
        Waiters? waiters;
        lock (_gate)
        {
            _ticks.Remove(tick, out waiters);
        }

        waiters!.Timer.Dispose();
        waiters.ForTime.SetResult();
        waiters.ForWork?.SetResult();
    }

    /// <summary>Waiters continue apart, so that one which blocks on a hung disk holds up no other.</summary>
    private sealed class Waiters(ITimer timer)
    {
        public ITimer Timer => timer;

        public TaskCompletionSource ForTime { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource? ForWork { get; set; }
    }
}
