using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Node.Layout;

namespace Ambry.Integration.Tests.DiskSets;

public sealed class ShardHostsTests
{
    private const long Terabyte = 1_000_000_000_000;

    [Theory]
    [InlineData(1, 4, 1, 64, 4)]
    [InlineData(1, 12, 20, 64, 30)]
    [InlineData(1, 12, 20, 1, 4)]
    [InlineData(9, 1, 1, 64, 9)]
    [InlineData(9, 4, 20, 64, 64)]
    public void A_new_store_gets_shards_by_size_and_memory(int machines, int disks, int size, int heap, int shards) =>
        ShardHosts.ShardsFor(Set(machines, disks, size), least: 4, (long)heap << 30).ShouldBe(shards);

    [Theory]
    [InlineData(5, 5, false)]
    [InlineData(6, 5, false)]
    [InlineData(6, 6, true)]
    public void Placement_begins_with_six_machines_that_are_all_upgraded(int machines, int upgraded, bool isDue)
    {
        var reports = Enumerable.Range(0, machines)
            .Select(number => new NodeCondition($"m{number}:1", 1, []) { PlacesShards = number < upgraded });

        ShardHosts.IsDue(Set(machines, disks: 1, terabytes: 1), new(reports)).ShouldBe(isDue);
    }

    [Fact]
    public void A_higher_parity_overrides_three_replicas() =>
        ShardHosts.RulesOf(Set(9, disks: 1, terabytes: 1), new([]), new(3, [], [], [])).Replicas.ShouldBe(5);

    private static ClusterLayout Set(int machines, int disks, int terabytes) => DiskSetLayout.Create(
        [
            .. from machine in Enumerable.Range(0, machines)
               from disk in Enumerable.Range(1, disks)
               select new SetDisk(new($"m{machine}", disk), $"m{machine}", terabytes * Terabyte),
        ],
        parity: null).Layout!;
}
