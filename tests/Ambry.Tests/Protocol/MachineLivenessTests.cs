using Ambry.Protocol;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Protocol;

public sealed class MachineLivenessTests
{
    private static readonly DataNodeId First = new("machine", 1);
    private static readonly DataNodeId Second = new("machine", 2);
    private static readonly DataNodeId Third = new("machine", 3);

    private readonly FakeTimeProvider _time = new();
    private readonly MachineLiveness _machines;

    public MachineLivenessTests() => _machines = new MachineLiveness(_time, node => node with { Port = 1 });

    [Fact]
    public void It_takes_two_disks_to_find_a_machine_silent()
    {
        Fail(First);
        Fail(First);
        _machines.IsSilent(First).ShouldBeFalse();

        Fail(Second);

        _machines.IsSilent(Third).ShouldBeTrue();
        _machines.IsSilent(new DataNodeId("other", 1)).ShouldBeFalse();
    }

    [Fact]
    public void Requests_that_hang_while_another_disk_answers_do_not_count()
    {
        long sentAt = _time.GetTimestamp();
        _time.Advance(TimeSpan.FromSeconds(2));
        _machines.Report(Third, PeerError.NotFound, sentAt);

        _machines.Report(First, PeerError.Unreachable, sentAt);
        _machines.Report(Second, PeerError.Unreachable, sentAt, needsDisk: false);

        _machines.IsSilent(Third).ShouldBeFalse();
    }

    [Fact]
    public void The_closed_ports_of_removed_disks_are_no_silence()
    {
        Fail(First, seconds: 0.01, needsDisk: false);
        Fail(Second, seconds: 0.01);

        _machines.IsSilent(Third).ShouldBeFalse();
    }

    [Fact]
    public void A_full_queue_is_no_answer()
    {
        Fail(First, needsDisk: false);

        _machines.Report(First, PeerError.Busy, _time.GetTimestamp());

        _machines.IsSilent(First).ShouldBeTrue();
    }

    [Fact]
    public void A_finding_lapses_although_one_disk_goes_on_hanging()
    {
        Fail(First, needsDisk: false);
        Fail(First);
        _machines.IsSilent(Second).ShouldBeTrue();

        Fail(First);
        Fail(First);

        _machines.IsSilent(Second).ShouldBeFalse();
    }

    private void Fail(DataNodeId node, double seconds = 2, bool needsDisk = true)
    {
        long sentAt = _time.GetTimestamp();
        _time.Advance(TimeSpan.FromSeconds(seconds));
        _machines.Report(node, PeerError.Unreachable, sentAt, needsDisk);
    }
}
