using System.CommandLine;
using System.Text.Json.Nodes;
using Ambry.Control;
using Ambry.Control.Cluster;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Control;

/// <summary>The options and usage errors that all verbs of `ambryctl` share.</summary>
[Trait("Speed", "Slow")]
public sealed class ControlLineTests
{
    private static readonly string[] OfflineVerbs =
        ["dump log", "dump index", "dump tokens", "verify", "cluster init", "cluster secret", "cert init", "cert node"];

    [Fact]
    public void Every_verb_takes_json_and_every_online_verb_an_address_and_a_token()
    {
        RootCommand root = ControlLine.CreateRoot(
            new ControlStreams(TextWriter.Null, TextWriter.Null, ErrorIsTerminal: false, TimeProvider.System));
        Dictionary<string, Command> verbs = Walk(root, "").ToDictionary();

        OfflineVerbs.ShouldBeSubsetOf(verbs.Keys);
        foreach ((string path, Command verb) in verbs)
        {
            verb.Options.ShouldContain(option => option.Name == "--json", path);
            if (path == "canary")
            {
                // It calls the S3 API of one gateway, and never the admin API.
                verb.Options.ShouldContain(option => option.Name == "--endpoint", path);
            }
            else if (!OfflineVerbs.Contains(path))
            {
                verb.Options.ShouldContain(option => option.Name == "--admin" && option.HelpName == "HOST:PORT", path);
                verb.Options.ShouldContain(ClusterOptions.Token, path);
            }
        }
    }

    [Fact]
    public void A_first_word_creates_only_its_own_verb()
    {
        var io = new ControlStreams(TextWriter.Null, TextWriter.Null, ErrorIsTerminal: false, TimeProvider.System);
        string[] words = [.. ControlLine.CreateRoot(io).Subcommands.Select(verb => verb.Name)];

        words.ShouldContain("health");
        foreach (string word in words)
        {
            ControlLine.CreateRoot(io, word).Subcommands.ShouldHaveSingleItem(word).Name.ShouldBe(word);
        }
    }

    [Theory]
    [InlineData("helth", "Unknown command 'helth'. Did you mean 'health'?")]
    [InlineData("cluster sohw --map m", "Did you mean 'show'?")]
    [InlineData("verify clustr --content", "Did you mean 'cluster'?")]
    [InlineData("user frobnicate", "The commands are add, list, people, remove, disable, enable, disabled, key.")]
    [InlineData("user", "A command is missing: add, list, people, remove, disable, enable, disabled, key.")]
    [InlineData("user list --tokn=secret", "Unknown option '--tokn'. Did you mean '--token'?")]
    [InlineData("dump log --jsno", "Did you mean '--json'?")]
    [InlineData("--json user list", "options follow the command")]
    public async Task A_usage_error_names_the_nearest_valid_word(string line, string expected)
    {
        ControlRun run = await ControlRun.OfAsync(line.Split(' '));

        run.Error.ShouldContain(expected);
        run.ExitCode.ShouldBe(2);
    }

    [Theory]
    [InlineData("health", "status", "\"ready\"")]
    [InlineData("cluster seal 0", "notTakenBy", "[]")]
    [InlineData("cluster seal 0 --dry-run", "dryRun", "true")]
    [InlineData("cluster seal 99", "ok", "false")]
    [InlineData("cluster rebalance", "moves", "[]")]
    [InlineData("verify cluster", "different", "0")]
    [InlineData("user remove ann", "id", "\"ann\"")]
    [InlineData("mapping verify --detach", "kind", "\"verify\"")]
    [InlineData("mapping verify", "state", "\"done\"")]
    [InlineData("mapping job --cancel", "ok", "true")]
    public async Task With_json_the_output_is_one_document(string line, string field, string expected)
    {
        const string job = """{"id":"1","kind":"verify","state":"done","counters":{},"findings":[]}""";
        await using var cluster = new FakeCluster(3, token: "the-token");
        cluster[0].Script = (request, _) => request.Split('/')[1] switch
        {
            "health" => ("200 OK", "ready"),
            "users" => ("200 OK", "removed"),
            "mapping" or "jobs" => ("200 OK", job),
            _ => null,
        };

        ControlRun run = await cluster.RunAsync($"{line} --json --admin {{admin}} --token the-token");

        JsonNode.Parse(run.Output)![field].ShouldNotBeNull(run.Error).ToJsonString().ShouldBe(expected);
    }

    private static IEnumerable<(string Path, Command Verb)> Walk(Command command, string path) => command.Subcommands
        .SelectMany(verb => Walk(verb, $"{path} {verb.Name}".Trim()))
        .Concat(command.Action is null ? [] : [(path, command)]);
}
