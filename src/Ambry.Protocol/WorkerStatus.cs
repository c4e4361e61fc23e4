using System.Text.Json.Serialization;

namespace Ambry.Protocol;

/// <summary>
/// Records the runs of one background worker. Its loop brackets each run with <see cref="BeginRun"/>, and any thread
/// may read the report. Guarded by <c>_gate</c>.
/// </summary>
public sealed class WorkerStatus(string name, TimeProvider time, Func<long?>? backlog = null)
{
    private static readonly AsyncLocal<WorkerStatus?> Current = new();

    private readonly Lock _gate = new();
    private WorkerReport _report = new(name, null, null, IsFailing: false, Failures: 0, null, null, null);
    private bool _hasRunFailed;

    public string Name => name;

    public ProcessActivity Activity { get; init; } = new(time);

    /// <inheritdoc cref="WorkerReport.IsFailing"/>
    public bool IsFailing => Volatile.Read(ref _report).IsFailing;

    /// <summary>Keeps the process active while the caller's run has unfinished work. Does nothing outside.</summary>
    public static void KeepActive() => Current.Value?.Activity.Note();

    /// <summary>
    /// Marks the caller's run as failed. A worker calls this where it handles a fault and goes on, for example with the
    /// next bucket. Does nothing outside a run, so requests may share the code.
    /// </summary>
    public static void Fail(string cause) => Current.Value?.OnFailed(cause);

    /// <summary>The run covers the calling method and all that it awaits, until the result is disposed.</summary>
    public Run BeginRun()
    {
        Current.Value = this;
        lock (_gate)
        {
            _hasRunFailed = false;
            _report = _report with { RunningSince = time.GetUtcNow() };
        }

        return new Run(this);
    }

    public WorkerReport ToReport()
    {
        long? waiting = backlog?.Invoke();
        lock (_gate)
        {
            return _report with { Backlog = waiting };
        }
    }

    private void OnFailed(string cause)
    {
        Activity.Note();
        lock (_gate)
        {
            _report = _report with
            {
                IsFailing = true,
                Failures = _report.Failures + (_hasRunFailed ? 0 : 1),
                LastError = cause.ReplaceLineEndings(" "),
                LastErrorAt = time.GetUtcNow(),
            };
            _hasRunFailed = true;
        }
    }

    private void EndRun()
    {
        Current.Value = null;
        lock (_gate)
        {
            _report = _report with { LastRunAt = time.GetUtcNow(), RunningSince = null, IsFailing = _hasRunFailed };
        }
    }

    public readonly struct Run(WorkerStatus status) : IDisposable
    {
        public void Dispose() => status.EndRun();
    }
}

/// <summary>The state of a background worker.</summary>
/// <param name="LastRunAt">The end of the last run; null before the first has ended.</param>
/// <param name="RunningSince">Null between runs.</param>
/// <param name="IsFailing">Whether the last or the present run failed.</param>
/// <param name="Failures">The failed runs since the process started.</param>
/// <param name="LastError">Stays after the worker has recovered.</param>
/// <param name="Backlog">The items that wait for the worker; null if it has no queue.</param>
public sealed record WorkerReport(
    string Name,
    DateTimeOffset? LastRunAt,
    DateTimeOffset? RunningSince,
    bool IsFailing,
    long Failures,
    string? LastError,
    DateTimeOffset? LastErrorAt,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Backlog);
