using Ambry.Admin.Observation;
using Ambry.Testing.Peers;

namespace Ambry.Integration.Tests.Admin;

public sealed class SurveyFallbackTests
{
    private readonly SequentialIds _ids = new(seed: 1);

    [Theory]
    [InlineData(6, 2)]
    [InlineData(100, 20)]
    [InlineData(1000, 200)]
    public void Gateways_that_lose_the_leader_together_survey_in_turns(int machines, int period)
    {
        SurveyFallback[] gateways = [.. Enumerable.Range(0, machines).Select(_ => new SurveyFallback(_ids))];

        SurveyFallback[][] rounds = [.. Enumerable.Range(0, 2 * period).Select(_ => gateways
            .Where(gateway => gateway.Next(machines, isSystemShardDown: true) == FallbackStep.Survey).ToArray())];

        rounds.Max(round => round.Length).ShouldBeLessThanOrEqualTo(3 * SurveyFallback.SurveysPerRound);
        rounds[..period].SelectMany(round => round).ShouldBe(gateways, ignoreOrder: true);
        rounds[period..].SelectMany(round => round).ShouldBe(gateways, ignoreOrder: true);
    }

    [Fact]
    public void Figures_outlast_one_silent_round_and_no_outage()
    {
        var fallback = new SurveyFallback(_ids);
        fallback.Reset();

        FallbackStep[] steps = [Next(isDown: false), Next(isDown: false), Next(isDown: true), Next(isDown: false)];
        fallback.Reset();

        steps.ShouldBe([FallbackStep.Keep, FallbackStep.Withdraw, FallbackStep.ReportOutage, FallbackStep.Withdraw]);
        Next(isDown: true).ShouldBe(FallbackStep.ReportOutage);

        FallbackStep Next(bool isDown) => fallback.Next(machines: 1000, isDown);
    }
}
