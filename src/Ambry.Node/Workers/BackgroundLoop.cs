using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Workers;

/// <summary>
/// Calls a worker's RunOnce repeatedly at the given <see cref="LoopInterval"/>, with backoff after failures. A failure
/// is logged, recorded in the worker's status, and never ends the loop. Dispose or the owner's token stops it; Dispose
/// waits for the current run.
/// </summary>
internal sealed class BackgroundLoop : IAsyncDisposable
{
    /// <summary>Long enough not to flood the log, short enough to notice a recovered disk.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stop;
    private readonly Func<CancellationToken, ValueTask<int>> _runOnce;
    private readonly LoopInterval _interval;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _loop;
    private bool _wasIdle;

    /// <param name="runOnce">Returns the amount of work done; 0 when idle.</param>
    /// <param name="stopping">Stops all loops together. One loop may wait on another, so they cannot be stopped
    /// sequentially.</param>
    public BackgroundLoop(
        WorkerStatus status,
        Func<CancellationToken, ValueTask<int>> runOnce,
        LoopInterval interval,
        TimeProvider time,
        ILogger logger,
        CancellationToken stopping = default)
    {
        _stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Status = status;
        _runOnce = runOnce;
        _interval = interval;
        _time = time;
        _logger = logger;
        _loop = Task.Run(RunAsync, CancellationToken.None);
    }

    public WorkerStatus Status { get; }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop;
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        int failures = 0, reported = 0;
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                int done = await RunOnceAsync();
                (failures, reported) = (0, Status.IsFailing ? Math.Min(reported + 1, 10) : 0);
                if (_interval.PausesAfter(done))
                {
                    // The status shows a failure until the next run, so a rare worker repeats such a run sooner.
                    await PauseAsync(
                        reported == 0 ? _interval.Pause : Backoff.Doubled(LongestPause, _interval.Pause, reported - 1));
                }
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception fault)
            {
                failures = Math.Min(failures + 1, 10);
                Log.WorkerFailed(_logger, Status.Name, fault);
                await PauseAfterFailureAsync(failures);
            }
        }
    }

    private async ValueTask<int> RunOnceAsync()
    {
        using WorkerStatus.Run run = Status.BeginRun();
        try
        {
            return await _runOnce(_stop.Token);
        }
        catch (Exception fault) when (!_stop.IsCancellationRequested)
        {
            WorkerStatus.Fail(fault.Message);
            throw;
        }
    }

    private Task PauseAsync(TimeSpan pause)
    {
        ProcessActivity activity = Status.Activity;
        bool isIdle = activity.IsIdle;
        if (isIdle && !_wasIdle && Status.ToReport().Backlog > 0)
        {
            // The items wait for a retry. Later items come with a note, so one count is enough.
            activity.Note();
            isIdle = false;
        }

        _wasIdle = isIdle;
        return !isIdle ? Task.Delay(pause, _time, _stop.Token)
            : _interval.IdleWait is { } limit ? activity.WaitForWorkAsync(pause, limit, _stop.Token)
            : activity.PauseAsync(pause, _stop.Token);
    }

    private async Task PauseAfterFailureAsync(int failures)
    {
        try
        {
            await Task.Delay(Backoff.Doubled(_interval.Pause, LongestPause, failures), _time, _stop.Token);
        }
        catch (OperationCanceledException)
        {
            // Stopping: the loop's condition sees it.
            return;
        }
    }
}
