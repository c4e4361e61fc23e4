using System.CommandLine;
using System.Reflection;
using Ambry.Control.Access;
using Ambry.Control.Canary;
using Ambry.Host;

namespace Ambry.Control;

/// <summary>The verbs of `ambryctl` and their common exit codes.</summary>
internal static class ControlLine
{
    /// <summary>The exit code of a command that failed or found problems.</summary>
    public const int Failed = 1;

    /// <summary>The exit code for invalid arguments, including a folder of the wrong kind.</summary>
    public const int UsageError = 2;

    /// <summary>The shell's exit code for a command ended by Ctrl-C.</summary>
    private const int Interrupted = 130;

    private static readonly SortedDictionary<string, MethodInfo> Verbs = new(
        typeof(ControlLine).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .Where(method => method.IsDefined(typeof(TopLevelVerbAttribute)))
            .ToDictionary(method => method.GetCustomAttribute<TopLevelVerbAttribute>()!.Name),
        StringComparer.Ordinal);

    /// <summary>
    /// Creates only the verb that the first word names, or else all verbs. A shared option keeps a list of every
    /// command that ever had it, so whole trees slow down a process that runs many command lines.
    /// </summary>
    public static RootCommand CreateRoot(ControlStreams io, string firstWord = "")
    {
        var root = new RootCommand("Operate an Ambry.S3 store. If something is wrong, run 'ambryctl status'.")
        {
            AdminLink.Ca,
        };
        IEnumerable<MethodInfo> verbs = Verbs.TryGetValue(firstWord, out MethodInfo? named) ? [named] : Verbs.Values;
        foreach (MethodInfo verb in verbs)
        {
            root.Subcommands.Add((Command)verb.Invoke(null, [io])!);
        }

        io.Result.AddOptionTo(root);
        ShortHelp.Install(root, VerbGroups.Render);
        return root;
    }

    public static async Task<int> RunAsync(string[] args, ControlStreams io, CancellationToken token)
    {
        // Disable response files: an argument that begins with @, such as a token, is literal.
        var parsed = CreateRoot(io, args.FirstOrDefault(""))
            .Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (UsageErrors.Find(parsed) is { } error)
        {
            io.Error.WriteLine($"ambryctl: {error} Try 'ambryctl --help'.");
            return UsageError;
        }

        io.Result.ReadOption(parsed);
        int exitCode = await InvokeAsync(parsed, io, token);
        await io.FinishAsync(exitCode);
        return exitCode;
    }

    private static async Task<int> InvokeAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        try
        {
            var streams = new InvocationConfiguration
            {
                Output = io.Output,
                Error = io.Error,
                EnableDefaultExceptionHandler = false,
            };
            if (parsed.CommandResult.Command.Name == CanaryCommand.Name)
            {
                streams.ProcessTerminationTimeout = CanaryCommand.TerminationLimit;
            }

            return await parsed.InvokeAsync(streams, token);
        }
        catch (UsageException fault)
        {
            io.Error.WriteLine($"ambryctl: {fault.Message}");
            return UsageError;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            io.Error.WriteLine($"ambryctl: {fault.Message}");
            return Failed;
        }
        catch (OperationCanceledException)
        {
            return Interrupted;
        }
    }
}
