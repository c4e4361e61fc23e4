using System.CommandLine;
using System.Text.RegularExpressions;
using Ambry.Configuration;
using Ambry.Control;
using Ambry.Host;

namespace Ambry.Integration.Tests.Host;

public sealed partial class HelpTests
{
    [Theory]
    [InlineData("server --help", "ambry server http://node{1...3}/data{1...2}")]
    [InlineData("server /data --parity 9 -h", "ambry server /data{1...4}")]
    [InlineData("server -h", "ambry server /data{1...2}")]
    [InlineData("dev --help", "./ambry-data")]
    public async Task The_help_of_a_server_has_its_command_lines_and_few_options(string line, string expected)
    {
        string help = await HelpAsync(line);

        help.ShouldContain(expected);
        ListedFlag().Count(help).ShouldBe(13, help);
        help.ShouldContain("--help-all");
    }

    [Fact]
    public async Task The_full_help_has_the_flag_of_every_key()
    {
        string help = await HelpAsync("server --help-all");

        ServerSettings.All.Select(key => key.Flag)
            .Except(ListedFlag().Matches(help).Select(flag => flag.Groups[1].Value)).ShouldBeEmpty();
    }

    [Fact]
    public void A_flag_that_the_short_help_omits_is_still_completed_and_suggested()
    {
        CommandLine.Parse(["server", "--ldap-bi"]).Parsed.GetCompletions().Select(item => item.Label)
            .ShouldContain("--ldap-bind-dn");
        CommandLine.Parse(["server", "/data", "--ldap-bind-db"]).Error.ShouldEndWith("Did you mean '--ldap-bind-dn'?");
        CommandLine.Parse(["server", "/data", "--frobnicate"]).Error.ShouldBe("Unknown option '--frobnicate'.");
    }

    [Fact]
    public async Task The_help_of_ambryctl_lists_each_verb_once_below_its_task()
    {
        await using var output = new StringWriter();
        var io = new ControlStreams(output, TextWriter.Null, false, TimeProvider.System);

        (await ControlLine.RunAsync(["--help"], io, default)).ShouldBe(0);

        output.ToString().ShouldMatch(@"Back up and recover:\s+undo +Restore");
        ListedVerb().Matches(output.ToString()).Select(verb => verb.Groups[1].Value)
            .ShouldBe(ControlLine.CreateRoot(io).Subcommands.Select(verb => verb.Name), ignoreOrder: true);
    }

    private static async Task<string> HelpAsync(string line)
    {
        (ParseResult parsed, string? error) = CommandLine.Parse(line.Split(' '));
        await using var output = new StringWriter();

        error.ShouldBeNull();
        (await parsed.InvokeAsync(new InvocationConfiguration { Output = output })).ShouldBe(0);
        return output.ToString();
    }

    [GeneratedRegex(@"^  (?:-\w, )?(--[\w-]+)", RegexOptions.Multiline)]
    private static partial Regex ListedFlag();

    [GeneratedRegex(@"^  ([a-z-]+) ", RegexOptions.Multiline)]
    private static partial Regex ListedVerb();
}
