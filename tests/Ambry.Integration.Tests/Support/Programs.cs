using System.Diagnostics;
using Ambry.Control;

namespace Ambry.Integration.Tests.Support;

/// <summary>Runs a command of the product to its end, and returns its exit code and both of its outputs.</summary>
internal static class Programs
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public static async Task<(int Exit, string Output)> AmbryAsync(params string[] words)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "ambry.dll"), .. words])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = Process.Start(start)!;
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        Task<string> error = process.StandardError.ReadToEndAsync();
        using var limit = new CancellationTokenSource(Limit);
        using CancellationTokenRegistration kill = limit.Token.Register(process.Kill);
        await process.WaitForExitAsync();
        return (process.ExitCode, await output + await error);
    }

    /// <summary>Runs `ambryctl` in this process.</summary>
    public static async Task<(int Exit, string Output)> ControlAsync(params string[] words)
    {
        using var output = new StringWriter();
        var streams = new ControlStreams(output, output, ErrorIsTerminal: false, TimeProvider.System);
        return (await ControlLine.RunAsync(words, streams, default), output.ToString());
    }

    /// <summary>Returns the output of a command that must exit with this code.</summary>
    public static async Task<string> ShouldExitAsync(this Task<(int Exit, string Output)> command, int expected)
    {
        (int exit, string output) = await command;
        exit.ShouldBe(expected, output);
        return output;
    }
}
