using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Admin.Jobs;

/// <summary>A running or finished admin job. Thread safe: the worker updates it, and any thread may read it.</summary>
internal sealed class AdminJob(string id, string kind, DateTimeOffset startedAt)
{
    /// <summary>More lines than a person reads; counting continues past the limit.</summary>
    private const int FindingsMax = 1000;

    private readonly ConcurrentDictionary<string, long> _counters = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _findings = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile JobEnd? _end;
    private int _findingCount;

    public string Id { get; } = id;

    public string Kind { get; } = kind;

    public DateTimeOffset StartedAt { get; } = startedAt;

    /// <summary>Null while it runs.</summary>
    public JobEnd? End => _end;

    /// <summary>Completes when the job ends.</summary>
    public Task Ended => _ended.Task;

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

    public void Count(string what, long value) => _counters[what] = value;

    /// <param name="line">Shown on an operator's terminal; may contain arbitrary names.</param>
    public void Find(PlainText line)
    {
        if (Interlocked.Increment(ref _findingCount) <= FindingsMax)
        {
            _findings.Enqueue(line.ToString());
        }
    }

    public void Finish(JobEnd end)
    {
        _end = end;
        _ended.SetResult();
    }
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

    /// <summary>An operator or a shutdown stopped the job.</summary>
    Cancelled,
}

/// <param name="Line">A summary; may be empty.</param>
internal sealed record JobEnd(JobOutcome Outcome, string Line, DateTimeOffset At);

/// <summary>Runs a job and returns its result.</summary>
internal delegate Task<JobResult> JobWork(AdminJob job, CancellationToken token);

/// <param name="IsClean">False when the job found problems.</param>
internal readonly record struct JobResult(bool IsClean, string Line);
