using System.CommandLine;
using System.CommandLine.Help;
using System.Text.RegularExpressions;
using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Control;
using Ambry.Host;
using Ambry.S3.Operations;

namespace Ambry.Integration.Tests.Formats;

/// <summary>The items in surface.txt, and those that the code declares, as lines of that file.</summary>
internal static partial class Surface
{
    public const string FileName = "tests/Ambry.Integration.Tests/Formats/surface.txt";

    public static List<string> ReadListed() => [.. File.ReadLines(Locate(FileName)).Where(line => !IsComment(line))];

    /// <summary>Keeps every line. The items are sorted, so that additions on two branches rarely conflict.</summary>
    public static void Add(IEnumerable<string> items)
    {
        string path = Locate(FileName);
        var sorted = ReadListed().Union(items).Order(StringComparer.Ordinal);
        File.WriteAllText(path, string.Join('\n', File.ReadLines(path).Where(IsComment).Concat(sorted)) + '\n');
    }

    /// <summary>Every kind except `series`, which only a running server shows.</summary>
    public static List<string> FindDeclared()
    {
        var streams = new ControlStreams(TextWriter.Null, TextWriter.Null, false, TimeProvider.System);
        var admin = AdminCatalog.All.Select(entry => entry.Operation).ToList();
        return
        [
            .. VerbsAndFlags("ambry", CommandLine.Parse(["--help"]).Parsed.RootCommandResult.Command, []),
            .. VerbsAndFlags("ambryctl", ControlLine.CreateRoot(streams), []),
            .. ServerSettings.All.Select(key => $"key {key.Name}"),
            .. ServerSettings.All.Select(key => $"variable {key.Name} {key.Variable}"),
            .. admin.Select(operation => $"route {operation.Method} {Placeholder().Replace(operation.Template, "*")}"),
            .. admin.Select(operation => $"action {operation.Action.Name}"),
            .. Operations(),
            .. Metrics(),
        ];
    }

    private static IEnumerable<string> VerbsAndFlags(string verb, Command command, IEnumerable<Option> inherited)
    {
        List<Option> options = [.. inherited, .. command.Options.Where(option => option is not HelpOption)];
        var flags = options.SelectMany(option => option.Aliases.Append(option.Name));
        var below = command.Subcommands.SelectMany(
            inner => inner.Aliases.Append(inner.Name),
            (inner, name) => VerbsAndFlags($"{verb} {name}", inner, options.Where(option => option.Recursive)));
        return [$"verb {verb}", .. flags.Select(flag => $"flag {verb} {flag}"), .. below.SelectMany(lines => lines)];
    }

    /// <summary>The first row of a request also serves the superseded operations that have the same request.</summary>
    private static IEnumerable<string> Operations() => S3OperationTable.All
        .GroupBy(row =>
            (row.Method, row.Level, row.ControlPath, row.Selector, row.Header, string.Join('&', row.Refinements)))
        .Where(rows => rows.First().State == S3OperationState.Implemented)
        .SelectMany(rows => rows.Select(row => $"operation {row.Name}"));

    /// <summary>Labels have no declaration. An architecture test keeps the page equal to the measurements.</summary>
    private static IEnumerable<string> Metrics() => File.ReadLines(Locate("docs/metrics.md"))
        .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
        .Select(line => line.Split('|'))
        .SelectMany(
            cells => Quoted().Matches(cells[4]).Select(label => $" {label.Groups[1]}").Append(""),
            (cells, label) => $"metric {cells[1].Trim(' ', '`')}{label}");

    private static bool IsComment(string line) => line.StartsWith('#');

    private static string Locate(string file)
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, file)))
        {
            folder = folder.Parent ?? throw new FileNotFoundException($"No folder above the tests has {file}.");
        }

        return Path.Combine(folder.FullName, file);
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex("`(.+?)`")]
    private static partial Regex Quoted();
}
