using System.Diagnostics;

namespace Ambry.Integration.Tests.Support;

/// <summary>A process that ends with its descendants when it is disposed, so a failed test leaves none.</summary>
internal sealed class ChildProcess : Process
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private bool _isStarted;

    /// <summary>Redirects both outputs.</summary>
    public static Process Launch(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;

        // This setting of tests.runsettings would slow the start of a short-lived program.
        start.Environment.Remove("DOTNET_TC_CallCountingDelayMs");
        var process = new ChildProcess { StartInfo = start };
        process._isStarted = process.Start();
        return process;
    }

    /// <exception cref="TimeoutException">The program did not end, and was killed.</exception>
    public static async Task<(int Exit, string Output, string Error)> RunAsync(ProcessStartInfo start)
    {
        using Process process = Launch(start);
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> error = process.StandardError.ReadToEndAsync();
        await Task.WhenAll(output, error, process.WaitForExitAsync()).WaitAsync(Limit);
        return (process.ExitCode, await output, await error);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && _isStarted && !HasExited)
        {
            Kill(entireProcessTree: true);
            WaitForExit(Limit);
        }

        _isStarted = false;
        base.Dispose(disposing);
    }
}
