using System.Diagnostics;
using Ambry.Control;

namespace Ambry.Integration.Tests.Support;

/// <summary>Runs the product's programs: those of this build, or those of the folder in AMBRY_TEST_PROGRAMS.</summary>
internal static class Programs
{
    private static readonly string? Published =
        Environment.GetEnvironmentVariable("AMBRY_TEST_PROGRAMS") is { Length: > 0 } folder ? folder : null;

    public static string Folder => Published ?? AppContext.BaseDirectory;

    /// <summary>Describes a start of `ambry` or `ambryctl`.</summary>
    public static ProcessStartInfo ToStart(string program, params string[] words)
    {
        string path = Path.Combine(Folder, program);
        return Published is null ? new("dotnet", [path + ".dll", .. words]) : new(path, words);
    }

    /// <summary>Runs `ambry` to its end, and returns its exit code and both of its outputs.</summary>
    public static async Task<(int Exit, string Output)> AmbryAsync(params string[] words)
    {
        (int exit, string output, string error) = await ChildProcess.RunAsync(ToStart("ambry", words));
        return (exit, output + error);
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
