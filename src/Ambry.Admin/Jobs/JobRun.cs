using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Jobs;

/// <summary>
/// Runs one job in this process and keeps its record on disk. Call <see cref="StartAsync"/> or <see cref="Resume"/>
/// once; the other members are thread safe.
/// </summary>
internal sealed class JobRun
{
    /// <summary>A job that crashes the process must not do so at every start.</summary>
    public const int AttemptsMax = 3;

    private const string Ended = "the process ended";

    /// <summary>A crash repeats about this much work.</summary>
    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(5);

    /// <summary>A job that still reaches checkpoints after this long did not cause the earlier crashes.</summary>
    private static readonly TimeSpan Probation = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly JobFiles _files;
    private readonly IJobHost _host;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    // Has no timer and no links, so it needs no disposal.
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private volatile bool _isCancelled;
    private long? _begunAt;
    private long _savedAt;

    public JobRun(JobRecord record, JobFiles files, IJobHost host, TimeProvider time, ILogger logger)
    {
        (_files, _host, _time, _logger) = (files, host, time, logger);
        Job = new AdminJob(record, _ => SaveIfDueAsync());
    }

    public AdminJob Job { get; }

    /// <summary>Returns a task that completes when the job's first record is stored.</summary>
    public Task StartAsync(JobPlan plan)
    {
        Task stored = Task.Run(() => BeginAsync(plan), CancellationToken.None);
        _running = Task.Run(() => RunAsync(WorkWhenStoredAsync), CancellationToken.None);
        return stored;

        async Task<JobEnd> WorkWhenStoredAsync()
        {
            await stored;
            return await WorkAsync(plan.Work);
        }
    }

    public void Resume() => _running = Task.Run(() => RunAsync(ResumeAsync), CancellationToken.None);

    /// <summary>Durable on return: the job does not resume, even if the process ends before the work does.</summary>
    public async Task CancelAsync()
    {
        _isCancelled = true;
        Job.Change(record => record with { Epoch = null });
        await _stop.CancelAsync();
        await _files.TryWriteAsync(Job);
    }

    /// <summary>Stops the work because the process ends. A job that can resume keeps running in its record.</summary>
    public async Task SuspendAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    private async Task BeginAsync(JobPlan plan)
    {
        try
        {
            string? epoch = plan.Resumes ? await _host.FindEpochAsync(_stop.Token) : null;
            Job.Change(record => record with { Epoch = _isCancelled ? null : epoch });
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            Log.JobWillNotResume(_logger, Job.Id, fault.Message);
        }

        await TryCountAttemptAsync();
    }

    private async Task<JobEnd> ResumeAsync()
    {
        JobRecord record = Job.Record;
        if (record.Epoch is null || record.Attempts >= AttemptsMax)
        {
            return Interrupt(record.Epoch is null ? Ended : $"the process crashed {AttemptsMax} times while it ran");
        }

        return await _host.WaitForWorkAsync(record.Kind, _stop.Token) is not { } work
            ? Interrupt("this process cannot run it any more")
            : await WaitForEpochAsync() != record.Epoch
                ? Interrupt("the metadata store was restored, rebuilt or rolled back")
            : await TryCountAttemptAsync() ? await WorkAsync(work)
            : Interrupt("its record cannot be stored");
    }

    private async Task<string?> WaitForEpochAsync()
    {
        while (true)
        {
            try
            {
                return await _host.FindEpochAsync(_stop.Token);
            }
            catch (IOException)
            {
                // The metadata store logs its own outages.
                await Task.Delay(RetryPause, _time, _stop.Token);
            }
        }
    }

    private Task<bool> TryCountAttemptAsync()
    {
        _begunAt = _savedAt = _time.GetTimestamp();
        Job.Change(record => record with { Attempts = record.Attempts + 1 });
        return _files.TryWriteAsync(Job);
    }

    private async Task<JobEnd> WorkAsync(JobWork work)
    {
        _stop.Token.ThrowIfCancellationRequested();
        Log.JobStarted(_logger, Job.Kind, Job.Id);
        JobResult result = await work(Job, _stop.Token);
        return EndAs(result.IsClean ? JobOutcome.Done : JobOutcome.Found, result.Line);
    }

    private async Task RunAsync(Func<Task<JobEnd>> run)
    {
        JobEnd? end;
        try
        {
            end = await run();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            end = _isCancelled ? EndAs(JobOutcome.Cancelled, "stopped before its end")
                : Job.Record.Epoch is null ? Interrupt(Ended)
                : null;
        }
        catch (Exception fault)
        {
            Log.JobFailed(_logger, Job.Kind, Job.Id, fault);
            end = EndAs(JobOutcome.Failed, fault.Message.ReplaceLineEndings(" "));
        }

        if (end is null)
        {
            // A clean stop is no crash.
            Job.Change(record => record with { Attempts = record.Attempts - (_begunAt is null ? 0 : 1) });
            await _files.TryWriteAsync(Job);
            return;
        }

        Job.Finish(end);
        await _files.TryWriteAsync(Job);
        Log.JobEnded(_logger, Job.Kind, Job.Id, end.Outcome, end.Line);
        Job.PublishEnd();
    }

    private async ValueTask SaveIfDueAsync()
    {
        bool isCleared = Job is { HasAdvanced: true, Record.Attempts: > 1 };
        if (!isCleared && _time.GetElapsedTime(_savedAt) < SavePeriod)
        {
            return;
        }

        if (isCleared || _time.GetElapsedTime(_begunAt!.Value) >= Probation)
        {
            Job.Change(record => record with { Attempts = 1 });
        }

        await _files.TryWriteAsync(Job);
        _savedAt = _time.GetTimestamp();
    }

    private JobEnd Interrupt(string cause) => EndAs(JobOutcome.Interrupted, $"{cause}; start it again");

    private JobEnd EndAs(JobOutcome outcome, string line) => new(outcome, line, _time.GetUtcNow());
}
