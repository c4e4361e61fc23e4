namespace Ambry.Disks;

/// <summary>
/// Chooses how many calls a device gets at once. The depth doubles while calls wait and each takes about as long as at
/// the least depth, and halves once they take longer. So a single hard disk keeps the least depth, and an array or a
/// network volume gets more. Not thread safe.
/// </summary>
internal sealed class QueueDepth(int least, int most, TimeProvider time)
{
    /// <summary>At this factor, the first doubling still gains a third.</summary>
    private const double FlatMax = 1.5;

    /// <summary>A decision rests on this many calls for each thread.</summary>
    private const int CallsPerThread = 16;

    /// <summary>One stall of the process can fail a trial, so the next one follows soon.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);

    /// <summary>A failed trial lengthens the waits of single calls, so each further one doubles the pause.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private readonly int _least = least;
    private double _leastLatency;
    private (int Depth, long At, TimeSpan Pause)? _failed;
    private long _ticks;
    private int _calls;
    private int _waited;

    public int Current { get; private set; } = least;

    /// <param name="ticks">The call's time on its thread.</param>
    /// <param name="hasBacklog">Whether other calls wait for a thread.</param>
    public void OnCall(long ticks, bool hasBacklog)
    {
        (_ticks, _calls, _waited) = (_ticks + ticks, _calls + 1, _waited + (hasBacklog ? 1 : 0));
        if (_calls < CallsPerThread * Current)
        {
            return;
        }

        double latency = (double)_ticks / _calls;

        // More calls at once are never much faster, unless a stall has spoilt the figure of the least depth.
        _leastLatency = Current == _least || FlatMax * latency < _leastLatency ? latency : _leastLatency;
        if (latency > FlatMax * _leastLatency)
        {
            TimeSpan pause = 2 * _failed?.Pause ?? PauseMin;
            _failed = (Current, time.GetTimestamp(), pause < PauseMax ? pause : PauseMax);
            Current = Math.Max(_least, Current / 2);
        }
        else
        {
            _failed = Current >= _failed?.Depth ? null : _failed;
            bool isPaused = _failed is { } failed && time.GetElapsedTime(failed.At) < failed.Pause;
            Current = 2 * _waited > _calls && !isPaused ? Math.Min(most, 2 * Current) : Current;
        }

        (_ticks, _calls, _waited) = (0, 0, 0);
    }

    public void OnIdle() => (Current, _ticks, _calls, _waited) = (_least, 0, 0, 0);
}
