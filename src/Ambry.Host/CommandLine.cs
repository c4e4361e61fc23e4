using System.CommandLine;
using Ambry.Host.Dev;
using Ambry.Host.Serving;

namespace Ambry.Host;

/// <summary>The verbs of the `ambry` executable. Without a verb it is `ambry dev`.</summary>
internal static class CommandLine
{
    /// <summary>Exit code for words that could not be understood; 1 is for everything that went wrong later.</summary>
    public const int UsageError = 2;

    private static readonly string[] RootArguments = ["dev", "server", "--help", "-h", "-?", "/?", "--version"];

    public static async Task<int> InvokeAsync(string[] args)
    {
        var root = new RootCommand("Ambry.S3: an S3-compatible object store.")
        {
            DevCommand.Create(), ServerCommand.Create(), RestoreCommand.Create(),
        };
        bool implied = args.Length == 0 || (args[0].StartsWith('-') && !RootArguments.Contains(args[0]));

        // What begins with @ names no file with more arguments: it is what it is, such as a path.
        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        var parsed = root.Parse(implied ? ["dev", .. args] : args, configuration);
        if (UsageErrors.Find(parsed) is { } error)
        {
            await ProcessLife.SayAsync($"{error} Try 'ambry --help'.");
            return UsageError;
        }

        return await parsed.InvokeAsync(new InvocationConfiguration
        {
            // Signals are the drain's business, see DevServer.
            ProcessTerminationTimeout = null,
        });
    }
}
