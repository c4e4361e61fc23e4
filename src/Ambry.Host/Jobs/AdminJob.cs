using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Host.Jobs;

/// <summary>
/// Something long that an operator began, while it runs and after it ended. Thread safe; whoever does the work counts,
/// anybody reads.
/// </summary>
internal sealed class AdminJob(string id, string kind, DateTimeOffset startedAt)
{
    /// <summary>More lines than a person reads; the counters go on.</summary>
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

    /// <summary>Ends with the job.</summary>
    public Task Ended => _ended.Task;

    /// <summary>How far it is, or what it did.</summary>
    public IEnumerable<KeyValuePair<string, long>> Counters
    {
        get
        {
            // Of one moment: sorting the live dictionary fails when a counter is added between its count and its copy.
            KeyValuePair<string, long>[] moment = _counters.ToArray();
            return moment.OrderBy(pair => pair.Key, StringComparer.Ordinal);
        }
    }

    /// <summary>The first of what it found.</summary>
    public IEnumerable<string> Findings => _findings;

    /// <summary>Of all, told or not.</summary>
    public int FindingCount => Volatile.Read(ref _findingCount);

    public void Count(string what, long value) => _counters[what] = value;

    /// <param name="line">For an operator's terminal, with whatever names are in it.</param>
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
    /// <summary>It did all of its work and found nothing wrong.</summary>
    Done,

    /// <summary>It did its work, and what it found is not as it should be.</summary>
    Found,

    /// <summary>It could not do its work.</summary>
    Failed,

    /// <summary>An operator, or the end of the process, stopped it.</summary>
    Cancelled,
}

/// <param name="Line">What there is to say about it; empty for nothing.</param>
internal sealed record JobEnd(JobOutcome Outcome, string Line, DateTimeOffset At);

/// <summary>Does the work of a job, and answers how it ended.</summary>
internal delegate Task<JobResult> JobWork(AdminJob job, CancellationToken token);

/// <param name="IsClean">False when what the job found is not as it should be.</param>
internal readonly record struct JobResult(bool IsClean, string Line);
