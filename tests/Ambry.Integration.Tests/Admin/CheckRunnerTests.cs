using Ambry.Admin.Api;
using Ambry.Admin.Status;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Admin;

public sealed class CheckRunnerTests
{
    private static readonly StatusFinding Found = Findings.Attention("found", "A problem", "A remedy.", "status.md");

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_check_that_hangs_or_throws_is_a_finding_and_the_others_keep_theirs()
    {
        using var runner = new CheckRunner(_time);
        StatusCheck<StatusFinding>[] checks =
        [
            new("the site", (_, _) => new(new TaskCompletionSource<StatusFinding[]>().Task)),
            new("the targets", (_, _) => throw new IOException("shard 3 is away")),
            new("the imports", (_, _) => throw new FormatException("no JSON")),
            new("the rest", (_, _) => new([Found])),
        ];

        Task<StatusFinding[]> running = runner.RunAsync(checks, view: null!, default);
        _time.Advance(CheckRunner.Limit);

        (await running).ShouldBe([Found]);
        runner.Unknown.ShouldAllBe(one => one.Kind == "notChecked" && one.Severity == StatusSummary.Attention);
        runner.Unknown.Select(one => one.Problem).Order(StringComparer.Ordinal).ShouldBe(
        [
            "The check of the imports failed: no JSON.",
            "The check of the site did not end in time.",
            "The check of the targets failed: shard 3 is away.",
        ]);
    }

    [Fact]
    public async Task A_check_that_meets_an_election_is_repeated()
    {
        using var runner = new CheckRunner(_time);
        int calls = 0;

        Task<string?> running = runner.RunAsync<string>(
            "the site", _ => calls++ == 0 ? throw new IOException("no leader") : new("good"), default);
        _time.Advance(CheckRunner.Limit / 2);

        (await running).ShouldBe("good");
        runner.Unknown.ShouldBeEmpty();
    }

    [Fact]
    public void A_rule_that_throws_is_a_finding() =>
        CheckRunner.Run("the tiers", () => ((int[])[1, 0]).Select(number => Found with { Kind = $"{1 / number}" }))
            .ShouldHaveSingleItem().Problem.ShouldStartWith("The check of the tiers failed");
}
