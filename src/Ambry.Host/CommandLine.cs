using System.CommandLine;
using Ambry.Configuration;
using Ambry.Host.Backups;
using Ambry.Host.Dev;
using Ambry.Host.Serving;

namespace Ambry.Host;

/// <summary>The verbs of the `ambry` executable. Without a verb it is `ambry dev`.</summary>
internal static class CommandLine
{
    /// <summary>The exit code for usage errors; all later failures exit with 1.</summary>
    public const int UsageError = 2;

    private static readonly string[] RootArguments = ["dev", "server", "--help", "-h", "-?", "/?", "--version"];

    /// <summary>The error is null when the command may run.</summary>
    public static (ParseResult Parsed, string? Error) Parse(string[] args)
    {
        var root = new RootCommand("Ambry.S3: an S3-compatible object store.")
        {
            DevCommand.Create(), ServerCommand.Create(), RestoreCommand.Create(), SalvageCommand.Create(),
            ForkCommand.Create(), BackupCommand.Create(),
        };
        ShortHelp.Install(root, ServerHelp.Render);
        args = MinioFlags.Normalize(args, "server");
        bool implied = args.Length == 0 || (args[0].StartsWith('-') && !RootArguments.Contains(args[0]));

        // Disable response files: an argument that begins with @, such as a path, is literal.
        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        var parsed = root.Parse(implied ? ["dev", .. args] : args, configuration);
        return (parsed, UsageErrors.Find(parsed));
    }

    public static async Task<int> InvokeAsync(ParseResult parsed, string? error)
    {
        if (error is not null)
        {
            string verb = parsed.CommandResult.Command.Name is "server" ? " server" : "";
            await ProcessLife.PrintErrorAsync($"{error} Try 'ambry{verb} --help'.");
            return UsageError;
        }

        return await parsed.InvokeAsync(new InvocationConfiguration
        {
            // The drain logic handles signals, see ProcessLife.
            ProcessTerminationTimeout = null,
        });
    }
}
