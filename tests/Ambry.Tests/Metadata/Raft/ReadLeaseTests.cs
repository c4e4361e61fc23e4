using Ambry.Metadata.Raft.Groups;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

public sealed class ReadLeaseTests
{
    private static readonly TimeSpan Length = TimeSpan.FromMilliseconds(700);

    private readonly FakeTimeProvider _steady = new();
    private readonly FakeTimeProvider _wall = new();
    private readonly LeaseClock _clock;
    private readonly ReadLease _lease;

    public ReadLeaseTests()
    {
        _clock = new LeaseClock(_steady, _wall);
        _lease = new ReadLease(_clock, Length);
    }

    [Fact]
    public void Without_a_round_there_is_none() => _lease.Holds(0).ShouldBeFalse();

    [Fact]
    public void It_counts_from_the_start_of_the_round_and_for_its_term_alone()
    {
        var started = _clock.Now;
        Pass(Length / 2);
        _lease.Renew(3, started);

        _lease.Holds(3).ShouldBeTrue();
        _lease.Holds(2).ShouldBeFalse();
        _lease.Holds(4).ShouldBeFalse();
        Pass(Length / 2);
        _lease.Holds(3).ShouldBeFalse();
    }

    [Fact]
    public void A_process_that_was_stopped_finds_it_over()
    {
        _lease.Renew(1, _clock.Now);
        Pass(TimeSpan.FromSeconds(30));

        _lease.Holds(1).ShouldBeFalse();
    }

    [Fact]
    public void A_machine_that_did_not_notice_its_pause_finds_it_over_when_its_wall_clock_is_set_right()
    {
        _lease.Renew(1, _clock.Now);
        _steady.Advance(TimeSpan.FromMilliseconds(1));
        _lease.Holds(1).ShouldBeTrue();

        _wall.Advance(TimeSpan.FromSeconds(30));

        _lease.Holds(1).ShouldBeFalse();
    }

    [Fact]
    public void A_wall_clock_that_is_set_back_makes_it_no_longer()
    {
        _wall.SetUtcNow(DateTimeOffset.UnixEpoch.AddYears(80));
        _lease.Renew(1, _clock.Now);
        _wall.AdjustTime(DateTimeOffset.UnixEpoch.AddYears(40));
        _steady.Advance(Length - TimeSpan.FromMilliseconds(1));
        _lease.Holds(1).ShouldBeTrue();

        _steady.Advance(TimeSpan.FromMilliseconds(1));

        _lease.Holds(1).ShouldBeFalse();
    }

    [Fact]
    public void The_machine_s_steady_clock_is_the_one_that_counts_suspended_time()
    {
        var boot = new BootTime();
        long began = boot.GetTimestamp();
        var withoutSuspension = TimeProvider.System.GetElapsedTime(0);

        boot.GetElapsedTime(0).ShouldBeGreaterThanOrEqualTo(withoutSuspension);
        boot.GetTimestamp().ShouldBeGreaterThanOrEqualTo(began);
        boot.GetElapsedTime(began).ShouldBeLessThan(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void A_round_that_ends_late_takes_nothing_back()
    {
        var early = _clock.Now;
        Pass(TimeSpan.FromMilliseconds(100));
        _lease.Renew(2, _clock.Now);
        _lease.Renew(2, early);
        _lease.Renew(1, _clock.Now);
        Pass(Length - TimeSpan.FromMilliseconds(1));

        _lease.Holds(2).ShouldBeTrue();
        _lease.Holds(1).ShouldBeFalse();
    }

    [Fact]
    public void One_caller_renews_it_before_it_is_over()
    {
        _lease.Renew(1, _clock.Now);
        _lease.TryBeginRenewal(1).ShouldBeFalse();
        Pass(Length * 0.6);

        _lease.TryBeginRenewal(1).ShouldBeTrue();
        _lease.TryBeginRenewal(1).ShouldBeFalse();
        _lease.EndRenewal();
        _lease.TryBeginRenewal(1).ShouldBeTrue();
    }

    private void Pass(TimeSpan time)
    {
        _steady.Advance(time);
        _wall.Advance(time);
    }
}
