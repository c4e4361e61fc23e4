using System.Text.Json;
using Ambry.Disks;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Jobs;

/// <summary>
/// The admin jobs of a process: admits those that do not conflict, keeps the last results, and resumes unfinished jobs
/// after a restart. Thread safe, under <c>_gate</c>. Dispose stops the running jobs and waits for them.
/// </summary>
internal sealed class AdminJobs(IDisk disk, IJobHost host, TimeProvider time, IIdSource ids, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>Each job paces itself, so this bounds their load together.</summary>
    public const int RunningMax = 8;

    public const int EndedMax = 32;

    private readonly Lock _gate = new();
    private readonly JobFiles _files = new(disk, logger);

    // Oldest first.
    private readonly List<AdminJob> _jobs = [];
    private readonly Dictionary<string, JobRun> _runs = [];
    private bool _isClosed;

    /// <summary>The running and the last ended jobs, newest first.</summary>
    public IReadOnlyList<AdminJob> All
    {
        get
        {
            lock (_gate)
            {
                return [.. Enumerable.Reverse(_jobs)];
            }
        }
    }

    /// <summary>Loads the stored jobs, and resumes the unfinished ones in the background. Call it once.</summary>
    public async Task LoadAsync(CancellationToken token)
    {
        List<JobRecord> records = await _files.ReadAllAsync(token);
        lock (_gate)
        {
            foreach (JobRecord record in records.OrderBy(record => record.Number))
            {
                if (record.End is null)
                {
                    AddLocked(record).Resume();
                }
                else
                {
                    _jobs.Add(new AdminJob(record));
                }
            }
        }
    }

    /// <summary>Returns the job once its record is stored, or null and the reason why it cannot start now.</summary>
    public async Task<(AdminJob? Job, string Refusal)> StartAsync(JobPlan plan)
    {
        JobRun run;
        Task stored;
        AdminJob[] expired;
        lock (_gate)
        {
            if (FindRefusalLocked(plan) is { } refusal)
            {
                return (null, refusal);
            }

            // A job that ran long has ended last, although it started first.
            expired = [.. _jobs.Where(job => job.End is not null).OrderBy(job => job.End!.At).SkipLast(EndedMax - 1)];
            run = AddLocked(new JobRecord(ids.NextId().ToString("N"), plan.Kind, time.GetUtcNow())
            {
                Number = _jobs.Count == 0 ? 1 : _jobs[^1].Record.Number + 1,
                Claim = plan.Claim,
                RunsAlone = plan.RunsAlone,
                State = plan.State is null ? default : JsonSerializer.SerializeToElement(plan.State, JobRecord.Json),
            });
            _jobs.RemoveAll(expired.Contains);
            Array.ForEach(expired, job => _runs.Remove(job.Id));
            stored = run.StartAsync(plan);
        }

        Array.ForEach(expired, job => _files.Delete(job.Id));
        await stored;
        return (run.Job, "");
    }

    /// <summary>Requests cancellation; false when the job with this id is not running.</summary>
    public async Task<bool> TryCancelAsync(string id)
    {
        JobRun? run;
        lock (_gate)
        {
            run = _isClosed ? null : _runs.GetValueOrDefault(id);
        }

        if (run is not { Job.End: null })
        {
            return false;
        }

        await run.CancelAsync();
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        JobRun[] runs;
        lock (_gate)
        {
            _isClosed = true;
            runs = [.. _runs.Values];
        }

        await Task.WhenAll(runs.Select(run => run.SuspendAsync()));
    }

    private string? FindRefusalLocked(JobPlan plan)
    {
        JobRecord[] running = [.. _jobs.Where(job => job.End is null).Select(job => job.Record)];
        return Array.Find(running, job => plan.RunsAlone || job.RunsAlone || job.Claim == plan.Claim) is { } other
            ? $"not now: the job {other.Kind} runs; see GET /jobs?id={other.Id}"
            : running.Length >= RunningMax ? $"not now: {RunningMax} jobs run; see GET /jobs/all"
            : _isClosed ? "not now: the process is stopping"
            : null;
    }

    private JobRun AddLocked(JobRecord record)
    {
        var run = _runs[record.Id] = new JobRun(record, _files, host, time, logger);
        _jobs.Add(run.Job);
        return run;
    }
}
