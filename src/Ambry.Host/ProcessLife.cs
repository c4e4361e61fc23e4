using System.Runtime.InteropServices;
using Ambry.Configuration;
using Ambry.Protocol;

namespace Ambry.Host;

/// <summary>
/// The lifecycle of an `ambry` process. SIGTERM or SIGINT drains it and exits with 0. Any failure prints one line on
/// stderr and exits with 1; a verbose run logs the details.
/// </summary>
internal static class ProcessLife
{
    private const int Failed = 1;

    /// <summary>Serves until a signal arrives.</summary>
    /// <param name="serve">Returns false when the drain had to abort requests.</param>
    /// <param name="seeWhere">How to get the details of a failure, as a sentence.</param>
    /// <param name="ignoresSecondTerm">Whether a second SIGTERM also waits for the drain; service managers repeat the
    /// signal. A second SIGINT comes from a person and ends the process immediately.</param>
    public static async Task<int> RunAsync(
        Func<CancellationToken, Task<bool>> serve,
        TimeSpan drainLimit,
        string seeWhere,
        bool ignoresSecondTerm,
        CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        using var terminate = OnSignal(PosixSignal.SIGTERM, stop, ignoresSecondTerm);
        using var interrupt = OnSignal(PosixSignal.SIGINT, stop, ignoresRepeats: false);
        try
        {
            if (await serve(stop.Token))
            {
                return 0;
            }

            await PrintErrorAsync($"requests still under way after {drainLimit.TotalSeconds:0.#} s were cut off.");
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Stopped while it was still opening: nothing to drain.
            return 0;
        }
        catch (StartupException fault)
        {
            await PrintErrorAsync(fault.Message);
        }
        catch (Exception fault)
        {
            // This is the top-level handler: report the failure and exit.
            await PrintErrorAsync($"{fault.GetType().Name}: {fault.Message} {seeWhere}");
        }

        return Failed;
    }

    public static async Task WaitAsync(CancellationToken token)
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = token.Register(stopped.SetResult);
        await stopped.Task;
    }

    public static Task PrintErrorAsync(string line)
    {
        PlainText plain = line.ReplaceLineEndings(" ");
        return Console.Error.WriteLineAsync($"ambry: {plain}");
    }

    /// <summary>The first signal starts the drain. A repeated one ends the process unless it is set to wait.</summary>
    public static PosixSignalRegistration OnSignal(
        PosixSignal signal, CancellationTokenSource stop, bool ignoresRepeats) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = ignoresRepeats || !stop.IsCancellationRequested;
            stop.Cancel();
        });
}
