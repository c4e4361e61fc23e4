namespace Ambry.Host.Connections;

/// <summary>
/// Detects saturation: a run of 4,000 requests a second or more on the thread pool, in which the process uses at least
/// half of its processors; see ADR 0038. A read that may run on a socket thread ends it. Thread safe: <c>_gate</c>
/// guards the changes of all fields but the count.
/// </summary>
internal sealed class SaturationWatch : IDisposable
{
    public const int WindowRequests = 256;

    /// <summary>One client that waits for its syncs takes longer for a window.</summary>
    public static readonly TimeSpan WindowMax = TimeSpan.FromMilliseconds(64);

    /// <summary>
    /// Saturation ends this long after its last window, so it outlasts a slow sync. It does not begin again for as
    /// long, because each beginning reads the names of all threads.
    /// </summary>
    public static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly Func<IDisposable> _begin;
    private readonly Func<TimeSpan> _timePerProcessor;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;

    private volatile IDisposable? _saturated;
    private (long At, TimeSpan Used) _mark;
    private long? _endedAt;
    private bool _isDisposed;
    private long _requestsInARow;

    /// <param name="begin">Called when saturation begins. The result is disposed when it ends.</param>
    /// <param name="timePerProcessor">The process's processor time so far, divided by its processors.</param>
    public SaturationWatch(Func<IDisposable> begin, Func<TimeSpan> timePerProcessor, TimeProvider time)
    {
        (_begin, _timePerProcessor, _time) = (begin, timePerProcessor, time);
        _timer = time.CreateTimer(_ => End(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Returns a watch that has this process scheduled for throughput while it is saturated.</summary>
    public static SaturationWatch OfProcess(TimeProvider time) =>
        new(ThroughputScheduling.Begin, () => Environment.CpuUsage.TotalTime / Environment.ProcessorCount, time);

    /// <summary>Counts a request of a kind that always runs on the thread pool.</summary>
    public void OnPooledRequest()
    {
        long requests = Interlocked.Increment(ref _requestsInARow);
        if (requests % WindowRequests == 0)
        {
            // The first window is not measured, so a mix of reads and writes never reads the clocks.
            EndWindow(isMeasured: requests > WindowRequests);
        }
    }

    public void OnRead()
    {
        // Reads write no shared memory while only reads arrive.
        if (Volatile.Read(ref _requestsInARow) != 0)
        {
            Volatile.Write(ref _requestsInARow, 0);
        }

        if (_saturated is not null)
        {
            End();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        _timer.Dispose();
        End();
    }

    private void EndWindow(bool isMeasured)
    {
        lock (_gate)
        {
            (long began, TimeSpan usedBefore) = _mark;
            _mark = (_time.GetTimestamp(), _timePerProcessor());
            TimeSpan took = _time.GetElapsedTime(began, _mark.At);
            bool isResting = _isDisposed || (_endedAt is { } ended && _time.GetElapsedTime(ended, _mark.At) < Hold);
            if (isMeasured && !isResting && took <= WindowMax && _mark.Used - usedBefore >= took / 2)
            {
                _timer.Change(Hold, Timeout.InfiniteTimeSpan);
                _saturated ??= _begin();
            }
        }
    }

    private void End()
    {
        lock (_gate)
        {
            if (_saturated is { } saturated)
            {
                (_saturated, _endedAt) = (null, _time.GetTimestamp());
                saturated.Dispose();
            }
        }
    }
}
