using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Jobs;

/// <summary>
/// Runs one admin job at a time and keeps the last result. Thread safe. Dispose cancels the running job and waits for
/// it.
/// </summary>
internal sealed class AdminJobs(TimeProvider time, IIdSource ids, ILogger logger) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private AdminJob? _last;
    private CancellationTokenSource? _stop;
    private Task _running = Task.CompletedTask;
    private bool _isClosed;

    /// <summary>The running job, else the last one; null before the first.</summary>
    public AdminJob? Last
    {
        get
        {
            lock (_gate)
            {
                return _last;
            }
        }
    }

    /// <summary>Null while another job runs, and during shutdown.</summary>
    public AdminJob? TryStart(string kind, JobWork work)
    {
        lock (_gate)
        {
            if (_isClosed || _last is { End: null })
            {
                return null;
            }

            var job = new AdminJob(ids.NextId().ToString("N"), kind, time.GetUtcNow());
            var stop = new CancellationTokenSource();
            _last = job;
            _stop = stop;
            _running = Task.Run(() => RunAsync(job, work, stop), CancellationToken.None);
            return job;
        }
    }

    /// <summary>Requests cancellation; false when the job with this id is not running.</summary>
    public bool TryCancel(string id)
    {
        lock (_gate)
        {
            if (_last is not { End: null } || _last.Id != id)
            {
                return false;
            }

            _stop!.Cancel();
            return true;
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task running;
        lock (_gate)
        {
            _isClosed = true;
            running = _running;
            if (_last is { End: null })
            {
                _stop!.Cancel();
            }
        }

        await running;
    }

    private async Task RunAsync(AdminJob job, JobWork work, CancellationTokenSource stop)
    {
        Log.JobStarted(logger, job.Kind, job.Id);
        JobEnd end;
        try
        {
            JobResult result = await work(job, stop.Token);
            JobOutcome outcome = result.IsClean ? JobOutcome.Done : JobOutcome.Found;
            end = new JobEnd(outcome, result.Line, time.GetUtcNow());
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            end = new JobEnd(JobOutcome.Cancelled, "stopped before its end", time.GetUtcNow());
        }
        catch (Exception fault)
        {
            Log.JobFailed(logger, job.Kind, job.Id, fault);
            end = new JobEnd(JobOutcome.Failed, fault.Message.ReplaceLineEndings(" "), time.GetUtcNow());
        }

        Log.JobEnded(logger, job.Kind, job.Id, end.Outcome, end.Line);
        lock (_gate)
        {
            job.Finish(end);
            stop.Dispose();
        }
    }
}
