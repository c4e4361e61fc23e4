using System.CommandLine.Help;
using Ambry.Control;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>The references of commands, findings and alerts. AMBRY_UPDATE_DOCS=1 writes them anew.</summary>
public sealed class ReferencePagesTests
{
    private static readonly string Alerts = Path.Combine(Repository.Root, "tools", "monitoring", "alerts.yml");

    [Fact]
    public Task The_page_of_commands_says_what_the_parsers_say() =>
        CompareAsync("operations/commands.md", CommandsPage.Render());

    [Fact]
    public Task The_page_of_findings_says_what_the_checks_say() =>
        CompareAsync("operations/findings.md", FindingsPage.Render());

    [Fact]
    public async Task The_page_of_alerts_says_what_the_rules_say() =>
        await CompareAsync("alerts.md", AlertsPage.Render(await File.ReadAllTextAsync(Alerts)));

    [Fact]
    public void Every_verb_of_ambryctl_is_in_one_group() => VerbGroups.All.SelectMany(group => group.Verbs)
        .ShouldBe(CommandsPage.CreateControl().Subcommands.Select(verb => verb.Name), ignoreOrder: true);

    [Fact]
    public void Every_command_argument_and_listed_flag_is_described() => CommandsPage
        .Walk("ambryctl", CommandsPage.CreateControl()).Concat(CommandsPage.Walk("ambry", CommandsPage.CreateServer()))
        .SelectMany(
            one => one.Command.Children.Where(symbol => symbol is not (HelpOption or { Hidden: true })
                && string.IsNullOrWhiteSpace(symbol.Description)),
            (one, symbol) => $"{one.Path} {symbol.Name}")
        .ShouldBeEmpty();

    [Fact]
    public void Every_kind_of_finding_has_one_row()
    {
        string[] sources = [.. FindingsPage.ReadSources()];
        string[] kinds = [.. FindingsPage.FindKinds(sources).Select(kind => kind.Key)];
        string[] rows = [.. FindingRows.All.SelectMany(subject => subject.Rows).Select(row => row.Kind)];

        FindingsPage.FindUnreadable(sources).ShouldBeEmpty("Name the kind in the call of Attention or Failing.");
        kinds.Except(rows).ShouldBeEmpty("Add a row to FindingRows.");
        rows.ShouldBe(kinds, ignoreOrder: true);
    }

    [Theory]
    [InlineData("Attention(kinds[0], problem, remedy, page)")]
    [InlineData("finding with { Severity = StatusSummary.Failing }")]
    public void A_finding_that_hides_its_kind_or_severity_is_noticed(string source) =>
        FindingsPage.FindUnreadable([source]).ShouldHaveSingleItem();

    [Fact]
    public async Task An_alert_without_an_action_is_refused()
    {
        string rules = (await File.ReadAllTextAsync(Alerts))
            .Replace("# Action: Start the process", "# Start the process", StringComparison.Ordinal);

        Should.Throw<FormatException>(() => AlertsPage.Render(rules)).Message.ShouldContain("AmbryProcessDown");
    }

    private static async Task CompareAsync(string page, string rendered)
    {
        string path = Path.Combine(Repository.Root, "docs", page);
        if (Environment.GetEnvironmentVariable("AMBRY_UPDATE_DOCS") == "1")
        {
            await File.WriteAllTextAsync(path, rendered);
        }

        (await File.ReadAllTextAsync(path)).ShouldBe(rendered);
    }
}
