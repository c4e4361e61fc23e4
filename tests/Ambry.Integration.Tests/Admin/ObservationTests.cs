using Ambry.Admin.Api;
using Ambry.Admin.Observation;
using Ambry.Admin.Status;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Admin;

public sealed class ObservationTests
{
    private static readonly ProcessReport Report =
        new(["data"], "1", 1, null, [new("/d", "healthy", 100, 90)], new(1, 1, 100, 99, []), []);

    private static readonly ClusterLayout Layout = new(
        new HardwareLayout("c", 1, [new("dc", 1, [NodeOf(1), NodeOf(2), NodeOf(3)])]),
        new PartitionLayout(
            "c", 1, [new(0, "", default, 100, [new("n", 1, "/d"), new("n", 2, "/d"), new("n", 3, "/d")])]));

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_poll_that_ends_late_does_not_replace_the_figures_of_a_newer_one()
    {
        StoreSnapshot whole = SnapshotOf(beganAt: 1, "n:1", "n:2", "n:3"), degraded = SnapshotOf(2, "n:1", "n:2");

        StoreFigures.Unknown.With(whole).Tolerance.Value!.Disks.ShouldBe(2);
        StoreFigures figures = StoreFigures.Unknown.With(degraded).With(whole);

        figures.Tolerance.Value!.Disks.ShouldBe(1);
        figures.Machines.Value!.All.Select(machine => machine.IsOnline).ShouldBe([true, true, false]);
    }

    [Fact]
    public void A_node_of_the_map_that_a_snapshot_lacks_is_a_finding()
    {
        StatusSummary status = StatusView.Conclude(
            StatusView.Of(SnapshotOf(1, "n:1", "n:2"), StoreFigures.Unknown.Paths, new(0, 0, 0), default), [], []);

        status.Verdict.ShouldBe(StatusSummary.Attention);
        status.Findings.Select(finding => (finding.Kind, finding.Node)).ShouldBe([("nodeUnreachable", "n:3")]);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(10, 1)]
    public async Task Callers_share_a_poll_that_is_young_enough_or_else_the_next(int ageMaxSeconds, int expected)
    {
        int polls = 0;
        var shared = new SharedPoll<int>(() => Task.FromResult(++polls), TimeSpan.FromSeconds(ageMaxSeconds), _time);
        (await shared.JoinAsync()).ShouldBe(1);

        Task<int>[] callers = [shared.JoinAsync(), shared.JoinAsync()];
        _time.Advance(TimeSpan.FromSeconds(1));

        (await Task.WhenAll(callers)).ShouldBe([expected, expected]);
    }

    private static DataNodeLayout NodeOf(int port) =>
        new("n", port, "", HardwareState.Available, [new("/d", 100, HardwareState.Available)]);

    /// <summary>As the first of the nodes that answer sees three replicas.</summary>
    private static StoreSnapshot SnapshotOf(long beganAt, params string[] answering)
    {
        var here = new Viewpoint(Layout, HasPeers: true, null, [new DataNodeId("n", 1)], [], false, null);
        ClusterCondition condition =
            new(answering.Select(node => new NodeCondition(node, Layout.Version, [new(0, true, false, false, 0)])));
        var others = answering.Skip(1).Select(node => new NodeSummary(node, NodeSummary.Up, Report));
        return new(beganAt, here, [.. others], condition)
        {
            Own = Report,
            Proof = new Protection(Layout, condition, []),
        };
    }
}
