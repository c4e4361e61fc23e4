using System.Collections.Concurrent;
using System.Text.Json;
using Ambry.Protocol;

namespace Ambry.Admin.Jobs;

/// <summary>
/// A running or finished admin job. Thread safe: the work updates it, any thread may read it, and <c>_gate</c> guards
/// changes of the record.
/// </summary>
/// <param name="onCheckpoint">Stores the record when that is due.</param>
internal sealed class AdminJob(JobRecord record, Func<AdminJob, ValueTask>? onCheckpoint = null)
{
    /// <summary>More lines than a person reads; counting continues past the limit.</summary>
    private const int FindingsMax = 1000;

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, long> _counters = new(record.Counters, StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _findings = new(record.Findings);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile JobRecord _record = record;
    private volatile JobEnd? _end = record.End;
    private int _findingCount = record.FindingCount;

    public string Id => _record.Id;

    public string Kind => _record.Kind;

    /// <summary>What a restart finds: the job at its last checkpoint, or at its end.</summary>
    public JobRecord Record => _record;

    /// <summary>Null while it runs, and until its end is stored.</summary>
    public JobEnd? End => _end;

    /// <summary>Completes when the job ends.</summary>
    public Task Ended => _end is null ? _ended.Task : Task.CompletedTask;

    /// <summary>The job's progress or final counts.</summary>
    public IEnumerable<KeyValuePair<string, long>> Counters
    {
        get
        {
            // Take a snapshot: sorting the live dictionary fails if a counter is added between its count and its copy.
            KeyValuePair<string, long>[] moment = _counters.ToArray();
            return moment.OrderBy(pair => pair.Key, StringComparer.Ordinal);
        }
    }

    /// <summary>The first findings, up to the limit.</summary>
    public IEnumerable<string> Findings => _findings;

    /// <summary>The number of all findings, including unlisted ones.</summary>
    public int FindingCount => Volatile.Read(ref _findingCount);

    /// <summary>
    /// Set by a job whose checkpoints are all beyond the one from which it resumed. It then did not cause the crashes
    /// before that.
    /// </summary>
    public bool HasAdvanced { get; set; }

    public void Count(string what, long value) => _counters[what] = value;

    public long CountOf(string what) => _counters.GetValueOrDefault(what);

    /// <param name="line">Shown on an operator's terminal; may contain arbitrary names.</param>
    public void Find(PlainText line)
    {
        if (Interlocked.Increment(ref _findingCount) <= FindingsMax)
        {
            _findings.Enqueue(line.ToString());
        }
    }

    /// <summary>The state of the job's plan, or of its last checkpoint.</summary>
    public T StateAs<T>() => _record.State.Deserialize<T>(JobRecord.Json)!;

    /// <summary>Lets a restart continue from this state, with the present counters and findings.</summary>
    public ValueTask CheckpointAsync<T>(T state)
    {
        JsonElement json = JsonSerializer.SerializeToElement(state, JobRecord.Json);
        Change(now => WithProgress(now) with { State = json });
        return onCheckpoint?.Invoke(this) ?? ValueTask.CompletedTask;
    }

    public void Change(Func<JobRecord, JobRecord> change)
    {
        lock (_gate)
        {
            _record = change(_record);
        }
    }

    /// <summary>Puts the end into the record. Readers see it after <see cref="PublishEnd"/>.</summary>
    public void Finish(JobEnd end) => Change(now => WithProgress(now) with { End = end, State = default });

    public void PublishEnd()
    {
        _end = _record.End;
        _ended.SetResult();
    }

    private JobRecord WithProgress(JobRecord now) =>
        now with { Counters = Counters.ToDictionary(), FindingCount = FindingCount, Findings = [.. _findings] };
}

/// <summary>How a job ended.</summary>
internal enum JobOutcome
{
    /// <summary>The job finished and found no problems.</summary>
    Done,

    /// <summary>The job finished and found problems.</summary>
    Found,

    /// <summary>The job could not finish.</summary>
    Failed,

    /// <summary>An operator stopped the job.</summary>
    Cancelled,

    /// <summary>The process ended, and the job was not resumed.</summary>
    Interrupted,
}

/// <param name="Line">A summary; may be empty.</param>
internal sealed record JobEnd(JobOutcome Outcome, string Line, DateTimeOffset At);

/// <summary>Runs a job and returns its result.</summary>
internal delegate Task<JobResult> JobWork(AdminJob job, CancellationToken token);

/// <param name="IsClean">False when the job found problems.</param>
internal readonly record struct JobResult(bool IsClean, string Line);
