using System.CommandLine;
using System.Text.RegularExpressions;
using Ambry.Configuration;
using Ambry.Control;
using Ambry.Host;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Formats;

/// <summary>Every verb, flag, key, route and metric of an earlier release is still there; see surface.txt.</summary>
public sealed partial class SurfaceTests
{
    private static readonly string[] Kinds = ["verb", "flag", "key", "metric", "series", "route"];

    private static readonly string[] Promised =
        [.. ReadLines("surface.txt").Where(line => !line.StartsWith('#'))];

    [Fact]
    public void Every_line_is_of_a_kind_that_a_test_checks() =>
        Promised.Select(line => line.Split(' ')[0]).Distinct().ShouldBe(Kinds, ignoreOrder: true);

    [Fact]
    public void No_verb_or_flag_is_gone()
    {
        var streams = new ControlStreams(TextWriter.Null, TextWriter.Null, false, TimeProvider.System);
        Command server = CommandLine.Parse(["--help"]).Parsed.RootCommandResult.Command;

        List<string> present =
            [.. Describe("ambry", server, []), .. Describe("ambryctl", ControlLine.CreateRoot(streams), [])];

        Of("verb").Concat(Of("flag")).Except(present).ShouldBeEmpty();
    }

    [Fact]
    public void No_configuration_key_is_gone() =>
        Of("key").Except(ServerSettings.All.Select(key => $"key {key.Name}")).ShouldBeEmpty();

    /// <summary>An architecture test keeps the page equal to the instruments.</summary>
    [Fact]
    public void No_metric_or_label_is_gone()
    {
        var present = ReadLines("metrics.md")
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(line => line.Replace("`", "").Split('|', StringSplitOptions.TrimEntries))
            .SelectMany(cells => cells[4].Split(", ").Append("").Select(label => $"metric {cells[1]} {label}".Trim()));

        Of("metric").Except(present).ShouldBeEmpty();
    }

    [Fact]
    public async Task No_route_or_exported_series_is_gone()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var present = new List<string>();

        // No route has the method PATCH, so the answer lists the methods of the path, and nothing changes.
        foreach (string path in Of("route").Select(line => line.Split(' ')[2]).Distinct())
        {
            using var answer = await http.PatchAsync(ambry.AdminEndpoint + Placeholder().Replace(path, "0"), null);
            present.AddRange(answer.Content.Headers.Allow.Select(method => $"route {method} {path}"));
        }

        string metrics = await http.GetStringAsync(ambry.AdminEndpoint + "/metrics");
        present.AddRange(metrics.Split('\n')
            .Where(line => line.StartsWith("# TYPE ", StringComparison.Ordinal))
            .Select(line => $"series {line.Split(' ')[2]}"));

        Of("route").Concat(Of("series")).Except(present).ShouldBeEmpty();
    }

    private static IEnumerable<string> ReadLines(string name) =>
        File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Formats", name));

    private static IEnumerable<string> Of(string kind) =>
        Promised.Where(line => line.StartsWith(kind + ' ', StringComparison.Ordinal));

    private static IEnumerable<string> Describe(string verb, Command command, IEnumerable<Option> inherited)
    {
        List<Option> options = [.. inherited, .. command.Options];
        var flags = options.SelectMany(option => option.Aliases.Append(option.Name));
        var below = command.Subcommands.SelectMany(
            inner => inner.Aliases.Append(inner.Name),
            (inner, name) => Describe($"{verb} {name}", inner, options.Where(option => option.Recursive)));
        return [$"verb {verb}", .. flags.Select(flag => $"flag {verb} {flag}"), .. below.SelectMany(lines => lines)];
    }

    [GeneratedRegex("[A-Z]+")]
    private static partial Regex Placeholder();
}
