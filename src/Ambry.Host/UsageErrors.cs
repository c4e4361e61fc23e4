using System.CommandLine;
using System.CommandLine.Parsing;
using Ambry.Protocol;

namespace Ambry.Host;

/// <summary>Explains a wrong command line. `ambryctl` compiles this file too. Pure.</summary>
internal static class UsageErrors
{
    /// <summary>A longer list of names would bury the error.</summary>
    private const int NamedMax = 24;

    /// <summary>The first error, with the nearest valid verb or option; null when the command may run.</summary>
    public static string? Find(ParseResult parsed)
    {
        string[] verbs = [.. parsed.CommandResult.Command.Subcommands.Select(verb => verb.Name)];
        string[] options = [.. OptionsOf(parsed.CommandResult)];

        // The parser takes an unknown option for a positional argument: `backup --jsno` would write that file.
        string[] arguments = parsed.Tokens.Any(token => token.Type == TokenType.DoubleDash)
            ? []
            : [.. parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(a => a.Tokens, (_, t) => t.Value)];
        if (parsed.Errors.Count == 0)
        {
            return arguments.Where(text => text.StartsWith("--", StringComparison.Ordinal))
                .Where(text => Spelling.FindNearest(NameOf(text), options) is not null)
                .Select(text => Unknown("option", NameOf(text), options))
                .FirstOrDefault();
        }

        string[] given = [.. arguments, .. parsed.UnmatchedTokens];
        if (verbs.Length > 0 && given is [var first, ..] && !IsOption(first)
            && (arguments.Length == 0 || Spelling.FindNearest(first, verbs) is not null))
        {
            return Unknown("command", first, verbs);
        }

        if (given.FirstOrDefault(IsOption) is { } option)
        {
            return Unknown("option", NameOf(option), options);
        }

        return verbs.Length > 0 && parsed.CommandResult.Command.Action is null
            ? $"A command is missing: {string.Join(", ", verbs)}."
            : parsed.Errors[0].Message;
    }

    private static bool IsOption(string text) => text is ['-', var second, ..] && !char.IsAsciiDigit(second);

    /// <summary>Drops the value of --name=value, which may be a secret.</summary>
    private static string NameOf(string option) => option.Split('=')[0];

    private static string Unknown(string kind, string given, string[] known) =>
        Spelling.FindNearest(given, known) switch
        {
            null when known.Length > NamedMax => $"Unknown {kind} '{given}'.",
            null => $"Unknown {kind} '{given}'. The {kind}s are {string.Join(", ", known)}.",
            var same when same == given => $"'{given}' is in the wrong place; options follow the command.",
            var nearest => $"Unknown {kind} '{given}'. Did you mean '{nearest}'?",
        };

    private static IEnumerable<string> OptionsOf(CommandResult command)
    {
        for (CommandResult? level = command; level is not null; level = level.Parent as CommandResult)
        {
            IEnumerable<Option> listed = level.Command.Options.Where(option => !option.Hidden);
            foreach (Option option in listed.Where(option => level == command || option.Recursive))
            {
                yield return option.Name;
            }
        }
    }
}
