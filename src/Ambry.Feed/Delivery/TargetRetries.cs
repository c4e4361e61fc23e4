using Ambry.Feed.Targets;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Repeats the attempts at one target until they succeed. While the target fails, only one attempt runs at a time, so
/// an outage costs one connection every few seconds. Thread safe.
/// </summary>
internal sealed class TargetRetries(FeedServices services, string target)
{
    private const int FaultLengthMax = 300;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _probe = new(1, 1);
    private string? _fault;
    private int _probes;
    private int _running;

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public string? Fault => Volatile.Read(ref _fault);

    /// <summary>One line, with the innermost cause, which is the one that names the fault.</summary>
    public static string Describe(Exception fault)
    {
        string cause = fault.GetBaseException().Message;
        string text =
            (fault.Message.Contains(cause, StringComparison.Ordinal) ? fault.Message : $"{fault.Message} {cause}")
            .ReplaceLineEndings(" ");
        return text.Length <= FaultLengthMax ? text : $"{text[..FaultLengthMax]}…";
    }

    /// <param name="attempt">Receives the number of attempts before it.</param>
    /// <exception cref="RejectedException">From the attempt. It is not repeated.</exception>
    public async Task RunAsync(Func<int, Task> attempt, CancellationToken token)
    {
        Interlocked.Increment(ref _running);
        try
        {
            await RepeatAsync(attempt, token);
        }
        finally
        {
            // Once other gateways have all the work, no attempt here would clear the fault.
            if (Interlocked.Decrement(ref _running) == 0)
            {
                Volatile.Write(ref _fault, null);
                Volatile.Write(ref _probes, 0);
            }
        }
    }

    private async Task RepeatAsync(Func<int, Task> attempt, CancellationToken token)
    {
        for (int failures = 0; ; failures++)
        {
            bool isProbe = await WaitForTurnAsync(token);
            try
            {
                int level = isProbe ? ++_probes : failures;
                await Task.Delay(level == 0 ? TimeSpan.Zero : PauseAfter(level), services.Time, token);
                await attempt(failures);
                Note("sent", fault: null);
                return;
            }
            catch (RejectedException)
            {
                Note("rejected", fault: null);
                throw;
            }
            catch (Exception fault)
            {
                token.ThrowIfCancellationRequested();
                Note("failed", fault is OperationCanceledException ? "it did not answer in time" : Describe(fault));
            }
            finally
            {
                _ = isProbe ? _probe.Release() : 0;
            }
        }
    }

    private static TimeSpan PauseAfter(int failures) =>
        PauseMin * (1 << Math.Min(failures - 1, 10)) is var pause && pause < PauseMax ? pause : PauseMax;

    /// <summary>Returns true, and holds the probe's permit, if the target still fails.</summary>
    private async ValueTask<bool> WaitForTurnAsync(CancellationToken token)
    {
        if (Fault is null)
        {
            return false;
        }

        await _probe.WaitAsync(token);
        bool stillFails = Fault is not null;
        _ = stillFails ? 0 : _probe.Release();
        return stillFails;
    }

    private void Note(string outcome, string? fault)
    {
        services.Metrics.Attempted(target, outcome);
        string? before = Interlocked.Exchange(ref _fault, fault);
        if (before is null && fault is not null)
        {
            Log.TargetFails(services.Logger, target, fault);
        }
        else if (before is not null && fault is null)
        {
            Volatile.Write(ref _probes, 0);
            Log.TargetWorks(services.Logger, target);
        }
    }
}
