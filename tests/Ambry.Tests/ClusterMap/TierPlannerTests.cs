using System.Text.Json.Nodes;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;
using Shouldly;
using Xunit;
using static Ambry.Tests.ClusterMap.Clusters;
using static Ambry.Tests.ClusterMap.PlannedCluster;

namespace Ambry.Tests.ClusterMap;

public sealed class TierPlannerTests
{
    private const long FastBytes = Terabyte / 10;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 12)];

    [Theory]
    [InlineData("6", "1", false, 1, 1, 5, 2)]
    [InlineData("6", "1", true, 1, 1, 5, 2)]
    [InlineData("6", "2", false, 2, 2, 5, 2)]
    [InlineData("6", "2", true, 2, 2, 3, 1)]
    [InlineData("6", "3", true, 3, 3, 5, 2)]
    [InlineData("6", "6", false, 3, 5, 5, 2)]
    [InlineData("222", "111", false, 3, 3, 5, 2)]
    [InlineData("222", "300", true, 1, 2, 5, 2)]
    public void Fast_disks_take_copies_and_members_and_lower_the_tolerance_only_by_choice(
        string slow, string fast, bool isChosen, int fastCopies, int fastMembers, int members, int tolerated)
    {
        FilledSet set = Tiered(slow, fast);

        set.Apply(SetTiers.WithPolicy(set.Layout, policy => policy with { HasFastMajority = isChosen }));
        set.Settle();

        TierStatus status = StatusOf(set);
        (status.FastCopies, status.FastMembers, status.Members).ShouldBe((fastCopies, fastMembers, members));
        (status.TakesSmall, status.TakesLarge).ShouldBe((true, fastCopies > 1));
        (set.Tolerance.Disks, set.Tolerance.Machines).ShouldBe((tolerated, slow.Length / 3));
        (SetTiers.DescribeLimit(set.Layout) is null).ShouldBe(fastMembers >= 3);
    }

    [Fact]
    public void The_oldest_large_blobs_cool_first_and_only_as_many_as_the_room_needs()
    {
        FilledSet set = Tiered("6", "3");
        uint small = FillOne(set, PartitionTier.Resident);

        uint[] large = [.. Enumerable.Range(0, 12).Select(_ => FillOne(set, PartitionTier.Staging))];

        PartitionEntry[] cooled = [.. set.Partitions.Where(p => p.Tier == PartitionTier.Cooled)];
        cooled.Select(p => p.Id).ShouldBe(large.Take(cooled.Length));
        cooled.ShouldAllBe(p => p.Coding == new ErasureCode(4, 2) && p.Replicas.Count == 6 && p.Id != small);
        StatusOf(set).Fast.FillMax.ShouldBeInRange(0.4, 0.6);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lists_leave_the_fast_disks_once_chunks_have_cooled_or_overflowed(bool hasOverflowed)
    {
        FilledSet set = Tiered("6", "3");
        PartitionEntry[] small = [.. set.Partitions.Where(p => p.Tier == PartitionTier.Resident)];
        Array.ForEach(small, partition => set.Store(partition, 1));
        set.WithLists = [small[0].Id];
        set.Settle();
        StatusOf(set).CooledPartitions.ShouldBe(0);

        set.Store(set.Partitions.First(p => p.Coding is not null), hasOverflowed ? 1 : 0);
        set.Settle();
        while (StatusOf(set).CooledPartitions == 0 && !hasOverflowed)
        {
            FillOne(set, PartitionTier.Staging);
        }

        set.Partitions.IntersectBy(small.Select(p => p.Id), p => p.Id).Select(p => p.Tier)
            .ShouldBe([PartitionTier.Cooled, PartitionTier.Resident]);
    }

    [Fact]
    public void A_dead_slow_disk_makes_cooling_wait_instead_of_narrowing_the_code()
    {
        FilledSet set = Tiered("6", "3");
        set.Silent = [new("m0", 1)];

        while (StatusOf(set).TakesLarge)
        {
            FillOne(set, PartitionTier.Staging);
        }

        (StatusOf(set).CooledPartitions, StatusOf(set).TakesSmall).ShouldBe((0, true));
        LayoutPlanner.Next(set.Layout, set.Condition, []).Text.ShouldContain("waits for m0:1");
        set.Silent = [];
        set.Settle();
        StatusOf(set).TakesLarge.ShouldBeTrue();
    }

    [Fact]
    public void A_fast_disk_that_dies_during_a_conversion_can_retire()
    {
        FilledSet set = Tiered("6", "3");
        set.Store(set.Partitions[^1], 1);
        set.Apply(SetTiers.Flush(set.Layout, set.Condition));
        while (set.Partitions.All(partition => partition.Conversion is null))
        {
            set.Apply(new(LayoutPlanner.Next(set.Layout, set.Condition, []).Layout, []));
        }

        set.Silent = [set.Nodes[^1]];
        set.Apply(ReplacementPlanner.Retire(set.Layout, set.Silent, set.Condition));
        set.Settle();

        (set.Nodes.Length, StatusOf(set).CooledPartitions, set.Tolerance.Disks).ShouldBe((8, 1, 2));
    }

    [Fact]
    public void An_outdated_map_lets_no_slow_disk_delete_its_replica()
    {
        FilledSet set = Tiered("6", "3");
        PartitionEntry used = set.Partitions[^1];
        set.Store(used, 1);
        set.Apply(SetTiers.Flush(set.Layout, set.Condition));
        Deleters().ShouldBeEmpty();

        set.Settle();

        Deleters().ShouldBe(SetTiers.FastNodes(set.Layout));

        IEnumerable<DataNodeId> Deleters() =>
            set.Nodes.Where(node => new ClusterView(set.Layout, new(1)).HasCooledFrom(node, new(used.Id)));
    }

    [Fact]
    public void The_first_fast_disk_waits_until_every_machine_can_read_its_map()
    {
        ClusterLayout layout = Set(2, 2, 2);
        NodeCondition[] upgraded = [.. Reports(layout).Select(node => node with { Release = 2 })];

        SetTiers.FindEarlierRelease(layout, new(upgraded[1..])).ShouldBeNull();
        SetTiers.FindEarlierRelease(layout, new(upgraded[2..])).ShouldNotBeNull().ShouldContain("m0");
        SetTiers.FindEarlierRelease(layout, new([.. upgraded[..4], .. Reports(layout)]))!.ShouldContain("m2");
    }

    [Fact]
    public void Content_cools_at_its_age_and_its_partition_leaves_the_map_once_it_is_empty()
    {
        FilledSet set = Tiered("4", "3");
        set.Apply(SetTiers.WithPolicy(set.Layout, policy => policy with { After = TimeSpan.FromDays(2) }));
        PartitionEntry used = set.Partitions[^1];
        set.Store(used, 1);

        foreach (int day in (int[])[0, 1, 2])
        {
            LayoutStep step = SetTiers.Age(set.Layout, set.Condition, DateTimeOffset.UnixEpoch.AddDays(day));
            set.Apply(new(step.Layout ?? set.Layout, []));
            set.Settle();
            StatusOf(set).CooledPartitions.ShouldBe(day / 2);
        }

        set.Store(used, 0);
        set.Settle();
        var view = new ClusterView(set.Layout, new DataCenterId(1));
        (view.WasRemoved(new(used.Id)), view.WasRemoved(new(used.Id + 2))).ShouldBe((true, false));
    }

    [Fact]
    public void Disks_that_are_marked_later_give_their_replicas_away_unless_a_code_needs_them()
    {
        SetDisk[] marked = [.. DisksOf(2).Select(disk => disk with { IsFast = true })];
        DiskSetLayout.Grow(Set(6), marked, null).Faults[0].ShouldContain("4+2 needs 6 disks that are not fast");
        var set = new FilledSet(Set(12));

        set.Apply(DiskSetLayout.Grow(set.Layout, marked, null));
        set.Apply(DiskSetLayout.Grow(set.Layout, DisksOf(12), null));
        set.Settle();

        set.Partitions.Where(p => p.Tier == default).SelectMany(p => p.Replicas).ShouldAllBe(r => r.Port > 2);
    }

    [Fact]
    public void Only_a_map_with_tiers_has_the_version_that_earlier_releases_refuse()
    {
        ClusterLayout[] maps = [Set(4), Tiered("4", "1").Layout];

        maps.Select(map => (int)JsonNode.Parse(map.ToJson())!["version"]!).ShouldBe([2, 3]);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Through_cooling_and_the_loss_of_fast_disks_the_planners_rest_and_the_parity_holds(int seed)
    {
        var random = new Random(seed);
        (int parity, int machines) = (random.Next(1, 4), seed % 2 == 0 ? 1 : 3);
        int[] shape = [.. new int[machines].Select(_ => (machines == 1 ? (2 * parity) + 1 : parity) + random.Next(2))];
        var set = new FilledSet(Good(DiskSetLayout.Create(DisksOf(shape), parity)));
        set.Grow(FastDisks([.. shape.Select((_, at) => random.Next(at == 0 ? 1 : 0, machines == 1 ? 5 : 3))]));

        while (SetTiers.FastNodes(set.Layout).ToList() is [var leaving, ..])
        {
            FillOne(set, StatusOf(set).TakesLarge ? PartitionTier.Staging : PartitionTier.Resident);
            set.Silent = random.Next(2) == 0 ? [leaving] : [];
            set.Apply(random.Next(2) == 0 ? SetTiers.Flush(set.Layout, set.Condition) : new(set.Layout, []));
            set.Settle();
            set.Apply(ReplacementPlanner.Retire(set.Layout, [leaving], set.Condition));
            set.Settle();

            set.Nodes.ShouldNotContain(leaving);
            set.Tolerance.Disks.ShouldBeGreaterThanOrEqualTo(parity);
            set.Tolerance.Machines.ShouldBeGreaterThanOrEqualTo(machines / 3);
        }

        set.Partitions.ShouldAllBe(p => p.Tier == default || p.Tier == PartitionTier.Cooled);
    }

    private static SetDisk[] FastDisks(int[] perMachine) => [.. DisksOf(perMachine).Select(disk =>
        new SetDisk(disk.Node with { Port = 100 + disk.Node.Port }, disk.MachineId, FastBytes) { IsFast = true })];

    /// <summary>A set that has gained fast disks. Each digit is the number of disks of one machine.</summary>
    private static FilledSet Tiered(string slow, string fast)
    {
        var set = new FilledSet(Set([.. slow.Select(digit => digit - '0')]));
        set.Grow(FastDisks([.. fast.Select(digit => digit - '0')]));
        return set;
    }

    private static TierStatus StatusOf(FilledSet set) =>
        TierStatus.Of(set.Layout, set.Condition, [new(set.Members, set.Members)])!;

    private static uint FillOne(FilledSet set, PartitionTier tier)
    {
        PartitionEntry open = set.Partitions.First(p => p.Tier == tier && p.PartitionState == PartitionState.ReadWrite);
        set.Store(open, FastBytes / 16);
        set.Settle();
        return open.Id;
    }
}
