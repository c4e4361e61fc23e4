using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;
using System.Text;
using Ambry.Configuration;
using Ambry.Control;
using Ambry.Host;

namespace Ambry.Architecture.Tests;

/// <summary>Writes docs/operations/commands.md out of the parsers of `ambryctl` and `ambry`.</summary>
internal static class CommandsPage
{
    private const string Introduction = """
        # Commands

        This page lists every command of the operator's tool `ambryctl` and of the server `ambry`, with every flag.
        `--help` after a command prints the same. [ambryctl](ambryctl.md) explains how the tool connects, its JSON
        output and its exit codes. If you do not know which command you need, start with
        [Troubleshooting](troubleshooting.md) or [What did I lose?](recover.md)

        The page is generated from the programs and compared with them in a test; to write it anew, run the architecture
        tests with `AMBRY_UPDATE_DOCS=1`.

        | To | Use |
        |---|---|

        """;

    private static readonly string[] SharedFlags = ["--admin", "--token", "--json", "--detach"];

    /// <summary>Those of the many declarations of --json that add nothing to the shared one.</summary>
    private static readonly string[] PlainJson = ["As one JSON object.", "Print the result as one JSON object."];

    public static Command CreateControl() =>
        ControlLine.CreateRoot(new ControlStreams(TextWriter.Null, TextWriter.Null, false, TimeProvider.System));

    public static Command CreateServer() => CommandLine.Parse(["--help"]).Parsed.RootCommandResult.Command;

    public static string Render()
    {
        (Command control, Command server) = (CreateControl(), CreateServer());
        var page = new StringBuilder(Introduction);
        foreach ((string task, string[] verbs) in VerbGroups.All)
        {
            page.Append($"| {task} | `ambryctl` {Links("ambryctl", verbs)} |\n");
        }

        page.Append("| Run a store, or work on a stopped one | `ambry` ")
            .Append(Links("ambry", server.Subcommands.Select(verb => verb.Name))).Append(" |\n");

        // The most frequent declaration of each. A command with another one describes its own.
        Option[] shared = [.. SharedFlags.Select(flag => Walk("", control).SelectMany(one => one.Command.Options)
            .Where(option => option.Name == flag).GroupBy(option => option.Description)
            .MaxBy(uses => uses.Count())!.First())];
        page.Append("\n## Shared flags\n\nEach command below names those that it takes. All take `--ca`, ")
            .Append("and both programs print their release with `--version`.\n")
            .Append(Table([.. shared.Concat(control.Options.Where(o => o.Name == "--ca")).Select(ToRow)]));
        foreach ((string task, string[] verbs) in VerbGroups.All)
        {
            page.Append($"\n## {task}\n");
            AppendCommands(
                page, "ambryctl", verbs.Select(name => control.Subcommands.Single(one => one.Name == name)), shared);
        }

        page.Append("\n## Run a store, or work on a stopped one\n");
        AppendCommands(page, "ambry", server.Subcommands, []);
        return page.Append("\n## Flags of settings\n\n`ambry server` and `ambry dev` have a flag for each key. ")
            .Append("[Configuration](../configuration.md) has the meaning, the default and the variable of each.\n\n")
            .Append("| Flag | Key | Also spelled |\n|---|---|---|\n")
            .AppendJoin("", ServerSettings.All.Select(key =>
                $"| `{key.Flag}` | `{key.Name}` | {Quote(key.Flags.Skip(1))} |\n")).ToString();
    }

    /// <summary>The command, and all below it.</summary>
    public static IEnumerable<(string Path, Command Command)> Walk(string path, Command command) =>
        command.Subcommands.SelectMany(verb => Walk($"{path} {verb.Name}", verb)).Prepend((path, command));

    private static void AppendCommands(StringBuilder page, string program, IEnumerable<Command> verbs, Option[] shared)
    {
        foreach ((string path, Command command) in verbs.SelectMany(verb => Walk($"{program} {verb.Name}", verb)))
        {
            page.Append($"\n{(path.Count(c => c == ' ') == 1 ? "###" : "####")} {path}\n\n")
                .Append(ToParagraphs(command.Description!)).Append('\n');
            if (command.Aliases.Count > 0)
            {
                page.Append($"It is also spelled {Quote(command.Aliases)}.\n");
            }

            if (command.Action is not null)
            {
                AppendUsage(page, path, command, shared);
            }
        }
    }

    private static void AppendUsage(StringBuilder page, string path, Command command, Option[] shared)
    {
        Option[] options = [.. OptionsOf(command)];
        bool hasSettings = options.Contains(SettingsFlags.Check);
        Option[] common = [.. options.Where(option => shared.Any(one => one.Name == option.Name
            && PlainJson.Append(one.Description).Contains(option.Description)))];
        Option[] own = [.. options.Except(common).Where(
            option => !hasSettings || !ServerSettings.All.Any(key => key.Flags.Contains(option.Name)))];
        string[] words =
        [
            path, .. command.Arguments.Select(LabelOf), .. own.Where(option => option.Required).Select(LabelOf),
            .. common.Select(option => $"[{LabelOf(option)}]"),
            .. own.Any(option => !option.Required) ? ["[FLAGS]"] : (string[])[],
        ];
        page.Append($"\n    {string.Join(' ', words)}\n").Append(Table(
        [
            .. command.Arguments.Select(one => ($"`{NameOf(one)}`", Describe(one, DefaultOf(one)))),
            .. own.Where(option => !option.Hidden).Select(ToRow),
        ]));
        if (hasSettings)
        {
            page.Append("\nIt also takes [the flags of settings](#flags-of-settings).\n");
        }

        if (own.Where(option => option.Hidden).SelectMany(NamesOf).ToList() is [_, ..] hidden)
        {
            page.Append($"\nIt accepts these flags for compatibility, and its help omits them: {Quote(hidden)}.\n");
        }
    }

    /// <summary>With those that it inherits from the commands below the root.</summary>
    private static IEnumerable<Option> OptionsOf(Command command) => command.Options
        .Concat(command.Parents.OfType<Command>().Where(parent => parent is not RootCommand)
            .SelectMany(OptionsOf).Where(option => option.Recursive))
        .Where(option => option is not HelpOption { Name: "--help" });

    private static (string, string) ToRow(Option option) => (
        Quote(option.Aliases.Prepend(LabelOf(option))),
        Describe(option, option.HasDefaultValue ? option.GetDefaultValue() : null));

    private static object? DefaultOf(Argument argument) => argument.HasDefaultValue ? argument.GetDefaultValue() : null;

    private static string Describe(Symbol symbol, object? usual) => Escape(symbol.Description)
        + (usual is null or false or Array or long.MaxValue or ulong.MaxValue
            ? ""
            : FormattableString.Invariant($" The default is `{usual}`."));

    private static string LabelOf(Option option)
    {
        if (option.ValueType == typeof(bool?))
        {
            return $"{option.Name} true|false";
        }

        if (option.Arity.MaximumNumberOfValues == 0 || option.ValueType == typeof(bool))
        {
            return option.Name;
        }

        string[] words = [.. option.GetCompletions(CompletionContext.Empty).Select(item => item.Label)];
        return $"{option.Name} "
            + (option.HelpName ?? (words is [] ? option.Name[2..].ToUpperInvariant() : string.Join('|', words)));
    }

    private static string LabelOf(Argument argument)
    {
        string label = NameOf(argument) + (argument.Arity.MaximumNumberOfValues > 1 ? "…" : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{label}]" : label;
    }

    private static string NameOf(Argument argument) => argument.HelpName
        ?? (argument.Name.Contains('|', StringComparison.Ordinal)
            ? argument.Name
            : argument.Name.ToUpperInvariant());

    private static IEnumerable<string> NamesOf(Option option) => option.Aliases.Prepend(option.Name);

    private static string Table((string Name, string Meaning)[] rows) => rows is []
        ? ""
        : "\n| Argument or flag | Meaning |\n|---|---|\n" + string.Concat(rows.Select(row =>
            $"| {string.Join(" | ", new[] { row.Name, row.Meaning }.Select(EscapeBars))} |\n"));

    /// <summary>The lines after the first are an example.</summary>
    private static string ToParagraphs(string description) => description.Split('\n', 2) is [var text, var example]
        ? $"{Escape(text)}\n\n```\n{example}\n```"
        : Escape(description);

    private static string EscapeBars(string cell) => cell.Replace("|", "\\|", StringComparison.Ordinal);

    /// <summary>A help text is plain, except for its code spans.</summary>
    private static string Escape(string? text) => string.Join('`', (text ?? "").Split('`').Select((part, index) =>
        index % 2 == 1 ? part : string.Concat(part.Select(c => c is '*' or '<' or '~' ? $"\\{c}" : $"{c}"))));

    private static string Quote(IEnumerable<string> words) => string.Join(", ", words.Select(word => $"`{word}`"));

    private static string Links(string program, IEnumerable<string> verbs) =>
        string.Join(", ", verbs.Select(verb => $"[`{verb}`](#{program}-{verb})"));
}
