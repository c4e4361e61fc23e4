using Ambry.Feed.Delivery;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Feed;

public sealed class FaultEvidenceTests
{
    private const int Attempts = 8;

    private readonly FaultEvidence _evidence = new();

    [Fact]
    public void An_outage_of_any_length_sets_nothing_aside()
    {
        Succeed();

        FailuresUntilProven(Fail(), between: () => { }).ShouldBeNull();
    }

    [Fact]
    public void One_later_success_of_another_item_ends_the_attempts()
    {
        FailureHistory history = Fail();
        Succeed();

        FailuresUntilProven(history, between: () => { }).ShouldBe(Attempts);
    }

    [Fact]
    public void An_outage_that_begins_after_the_first_failure_sets_nothing_aside()
    {
        FailureHistory history = Fail();
        Succeed();

        FailuresUntilProven(history, between: () => Fail()).ShouldBeNull();
    }

    [Fact]
    public void A_short_recovery_between_two_outages_sets_nothing_aside()
    {
        FailureHistory history = Fail();
        Recover();

        FailuresUntilProven(history, between: () => { }).ShouldBeNull();
    }

    [Fact]
    public void An_overloaded_target_gets_hundreds_of_attempts_but_not_endless_ones() =>
        FailuresUntilProven(Fail(), Recover).ShouldNotBeNull().ShouldBeGreaterThan(300);

    [Fact]
    public void Items_are_set_aside_while_most_others_fail_too() => FailuresUntilProven(Fail(), () =>
    {
        Succeed();
        _ = (Fail(), Fail(), Fail(), Fail());
    }).ShouldBe(Attempts);

    private FailureHistory Fail(FailureHistory? history = null) => _evidence.Failed(history, _evidence.Begin(), 1);

    private void Succeed() => _evidence.Succeeded(_evidence.Begin(), hadFailed: false);

    private void Recover()
    {
        for (int item = 0; item < 10; item++)
        {
            _evidence.Succeeded(_evidence.Begin(), hadFailed: true);
        }

        Succeed();
    }

    private int? FailuresUntilProven(FailureHistory history, Action between)
    {
        while (!FaultEvidence.IsProven(history, Attempts) && history.Failures < 10_000)
        {
            between();
            history = Fail(history);
        }

        return FaultEvidence.IsProven(history, Attempts) ? history.Failures : null;
    }
}
