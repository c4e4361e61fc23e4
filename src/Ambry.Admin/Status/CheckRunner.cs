using System.Collections.Concurrent;
using Ambry.Admin.Api;
using Ambry.Protocol;

namespace Ambry.Admin.Status;

/// <summary>
/// Calls the checks of one status, and remembers those that threw or did not end in time: an unknown result is never
/// taken for a good one. Thread safe.
/// </summary>
internal sealed class CheckRunner(TimeProvider time) : IDisposable
{
    /// <summary>As long as the status waits for a disk to spin up, which a check may have to read.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>An election interrupts a read for less than the limit, and is no fault of a check.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(300);

    private readonly CancellationTokenSource _limit = new(Limit, time);
    private readonly ConcurrentQueue<(string Subject, string Cause)> _unknown = new();

    /// <summary>One finding for each cause that kept checks from their result.</summary>
    public IEnumerable<StatusFinding> Unknown =>
        _unknown.GroupBy(one => one.Cause, one => one.Subject).Select(subjects => ToFinding(subjects, subjects.Key));

    /// <summary>Runs a check that needs no I/O. If it throws, its only finding says so.</summary>
    public static StatusFinding[] Run(string subject, Func<IEnumerable<StatusFinding>> check)
    {
        try
        {
            return [.. check()];
        }
        catch (Exception fault) when (fault is not InvariantViolationException)
        {
            return [ToFinding([subject], Describe(fault))];
        }
    }

    public async Task<T[]> RunAsync<T>(IEnumerable<StatusCheck<T>> checks, ProcessView view, CancellationToken token)
    {
        var results = await Task.WhenAll(
            checks.Select(check => RunAsync(check.Subject, limit => check.AskAsync(view, limit), token)));
        return [.. results.SelectMany(result => result ?? [])];
    }

    /// <summary>Returns null for an unknown result. A check that ignores its token is left behind.</summary>
    public async Task<T?> RunAsync<T>(
        string subject, Func<CancellationToken, ValueTask<T>> check, CancellationToken token)
        where T : class?
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, _limit.Token);
        string cause = "did not end in time";
        try
        {
            while (true)
            {
                try
                {
                    return await check(either.Token).AsTask().WaitAsync(either.Token);
                }
                catch (IOException outage)
                {
                    cause = Describe(outage);
                    await Task.Delay(RetryPause, time, either.Token);
                }
            }
        }
        catch (Exception fault) when (fault is not InvariantViolationException && !token.IsCancellationRequested)
        {
            _unknown.Enqueue((subject, fault is OperationCanceledException ? cause : Describe(fault)));
            return null;
        }
    }

    /// <summary>Ends the wait for checks that a known outage holds up.</summary>
    public void Hurry() => _limit.CancelAfter(RetryPause);

    public void Dispose()
    {
        _limit.Cancel();
        _limit.Dispose();
    }

    private static string Describe(Exception fault) => $"failed: {fault.Message}";

    private static StatusFinding ToFinding(IEnumerable<string> subjects, string cause) => Findings.Attention(
        "notChecked",
        $"The check of {string.Join(", ", subjects.Order(StringComparer.Ordinal))} {cause}",
        "Its problems do not show here. Ask again; if this lasts, look for a slow disk and read the log.",
        "status.md#limits");
}
