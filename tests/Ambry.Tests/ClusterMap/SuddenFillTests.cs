using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.ClusterMap.Clusters;
using static Ambry.Tests.ClusterMap.PlannedCluster;

namespace Ambry.Tests.ClusterMap;

public sealed class SuddenFillTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly SuddenFills _fills;

    public SuddenFillTests() => _fills = new SuddenFills(_time);

    [Fact]
    public void Disks_that_are_full_for_a_moment_add_no_partitions_and_get_no_writes()
    {
        ClusterLayout layout = Settle(Set(2, 2, 2, 2));
        int count = layout.PartitionLayout.Partitions.Count;
        foreach (string disk in Reports(layout).Select(node => node.Node).ToArray())
        {
            layout = Settle(layout, disk);
            Open(layout).ShouldNotBeEmpty();
            Open(layout).SelectMany(p => p.Replicas).ShouldAllBe(replica => $"{NodeOf(replica)}" != disk);
            layout = Settle(layout);
        }

        Open(layout).Length.ShouldBe(count);
    }

    [Fact]
    public void A_disk_that_stays_full_gives_the_others_a_narrower_code()
    {
        ClusterLayout layout = Settle(Settle(Set(6)), "m0:1");
        Open(layout).ShouldAllBe(p => p.Coding == null);

        _time.Advance(SuddenFills.WaitMax);

        Open(Settle(layout, "m0:1")).Select(p => p.Coding?.ToString()).Distinct().ShouldBe([null, "3+2"]);
    }

    [Theory]
    [InlineData("6", "m0:1", "m0:3", "m0:5")]
    [InlineData("222", "m2:1", "m2:2")]
    [InlineData("221", "m2:1")]
    [InlineData("444", "m2:1", "m2:2", "m2:3", "m2:4")]
    public void Writes_get_a_new_partition_at_once_if_none_is_left(string shape, params string[] full)
    {
        ClusterLayout layout = Settle(Set(Shape(shape)));
        Open(layout).ShouldAllBe(p => p.Replicas.Any(replica => full.Contains($"{NodeOf(replica)}")));

        PartitionEntry[] open = Open(Settle(layout, full));

        open.ShouldNotBeEmpty();
        open.SelectMany(p => p.Replicas).ShouldAllBe(replica => !full.Contains($"{NodeOf(replica)}"));
    }

    [Fact]
    public void No_code_is_added_while_the_new_replicated_partitions_start()
    {
        ClusterLayout before = Settle(Set(7));
        string[] full = ["m0:1", "m0:2", "m0:3"];
        before = Good(ClusterPlanner.WithPartitions(before, [.. before.PartitionLayout.Partitions.Where(
            p => p.Replicas.Any(replica => full.Contains($"{NodeOf(replica)}")))]));
        ClusterCondition reports = Poll(before, full);

        ClusterLayout added = LayoutPlanner.Next(before, reports, []).Layout.ShouldNotBeNull();

        Open(added).ShouldAllBe(p => p.Coding == null);
        DiskSetPlanner.KeepRoom(added, reports).ShouldBe(LayoutStep.None);
    }

    [Fact]
    public void The_last_coded_partitions_open_again_with_little_room()
    {
        ClusterLayout layout = Settle(Settle(Set(4)), "m0:1");
        Open(layout).ShouldAllBe(p => p.Coding == null);
        var tight = new ClusterCondition(Reports(layout).Select(node => node with { FreeBytes = Terabyte / 25 }));

        Open(DiskSetPlanner.Reopen(layout, tight).Layout.ShouldNotBeNull()).ShouldContain(p => p.Coding != null);
    }

    [Fact]
    public void Partitions_that_are_full_keep_no_others_sealed()
    {
        ClusterLayout layout = Settle(Settle(Set(4)), "m0:1");
        uint[] full = [.. Open(layout).Select(p => p.Id)];
        var tight = new ClusterCondition(Reports(layout).Select(node => node with
        {
            FreeBytes = Terabyte / 25,
            Replicas = [.. node.Replicas.Select(one => one with { Sealed = full.Contains(one.Partition) })],
        }));

        Open(DiskSetPlanner.Reopen(layout, tight).Layout.ShouldNotBeNull())
            .ShouldContain(p => p.Coding == null && !full.Contains(p.Id));
    }

    [Theory]
    [InlineData(Terabyte / 10, true)]
    [InlineData(Terabyte / 30, false)]
    [InlineData(null, false)]
    public void Only_a_disk_that_was_seen_with_much_room_is_suddenly_full(long? freeBefore, bool isSudden)
    {
        ClusterLayout layout = Set(4);
        _fills.Mark(layout, new(Reports(layout).Select(node => node with { FreeBytes = freeBefore })));

        Poll(layout, "m0:1").Nodes.Where(node => node.IsSuddenlyFull).Select(node => node.Node)
            .ShouldBe(isSudden ? ["m0:1"] : []);
    }

    [Fact]
    public void A_recoding_is_abandoned_only_if_its_disk_stays_full()
    {
        var set = new FilledSet(Set(4));
        set.Fill(rounds: 1);
        set.Apply(DiskSetLayout.Admit(set.Layout, DisksOf(6)));
        set.Apply(DiskSetLayout.Use(set.Layout, nodes: null, set.Condition));
        while (!set.Partitions.Any(p => p.Recoding is { Phase: RecodingPhase.Copying }))
        {
            set.Apply(new(LayoutPlanner.Next(set.Layout, set.Condition, set.Members).Layout.ShouldNotBeNull(), []));
        }

        RecodingCondition[] parts = [.. set.Partitions.Select(p => new RecodingCondition(p.Id) { UsedBytes = 0 })];
        var full = new ClusterCondition(set.Condition.Nodes.Select(node =>
            node with { Recodings = parts, FreeBytes = node.Node == "m0:6" ? 0 : node.FreeBytes }));
        _fills.Mark(set.Layout, set.Condition);

        Next().ShouldNotContain("abandoned");
        _time.Advance(SuddenFills.WaitMax);
        Next().ShouldContain("abandoned");

        string Next() => LayoutPlanner.Next(set.Layout, _fills.Mark(set.Layout, full), set.Members).Text;
    }

    private static PartitionEntry[] Open(ClusterLayout layout) =>
        [.. layout.PartitionLayout.Partitions.Where(partition => partition.IsOpen)];

    private ClusterCondition Poll(ClusterLayout layout, params string[] full) => _fills.Mark(
        layout, new(Reports(layout).Select(node => full.Contains(node.Node) ? node with { FreeBytes = 0 } : node)));

    private ClusterLayout Settle(ClusterLayout layout, params string[] full)
    {
        for (int steps = 0; LayoutPlanner.Next(layout, Poll(layout, full), []).Layout is { } next; steps++)
        {
            steps.ShouldBeLessThan(20);
            LayoutChangeRules.Check(layout, next).ShouldBeEmpty();
            layout = next;
        }

        return layout;
    }
}
