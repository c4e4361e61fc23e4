using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Metadata.Placement;
using Ambry.Protocol;
using static Ambry.Node.Formation.ClusterSeeds;

namespace Ambry.Node.Layout;

/// <summary>Derives from the cluster map how many shards a store has, and where they may lie. Pure.</summary>
internal static class ShardHosts
{
    /// <summary>With objects of 80 KB, that is a hundred million keys.</summary>
    private const long BytesPerShard = 8_000_000_000_000;

    /// <summary>A listing asks every shard.</summary>
    private const int ShardsMax = 64;

    /// <summary>The memtables and thread of a replica take a quarter of this.</summary>
    private const long HeapBytesPerReplica = 52 << 20;

    public static int ShardsFor(ClusterLayout layout, MetadataSettings settings) => settings.AreShardsFixed
        ? settings.Shards
        : ShardsFor(layout, settings.Shards, MemoryBudget.OfProcess.HeapBytes);

    /// <summary>The shards of a new disk set: one for each machine or 8 TB, as far as memory allows.</summary>
    public static int ShardsFor(ClusterLayout layout, int least, long heapBytes)
    {
        // All shards begin on the first members.
        int first = AllNodes(layout).IntersectBy(MemberPlanner.First(layout), IdOf)
            .CountBy(MachineOf).Max(machine => machine.Value);
        double bySize = AllNodes(layout).Sum(node => (double)node.Disks[0].CapacityInBytes) / BytesPerShard;
        double wanted = Math.Min(Math.Max(bySize, CountMachines(layout)), heapBytes / HeapBytesPerReplica / first);
        return (int)Math.Clamp(wanted, least, ShardsMax);
    }

    /// <summary>Whether a cluster from URLs has outgrown one group of members, and can place its shards.</summary>
    public static bool IsDue(ClusterLayout layout, ClusterCondition condition) =>
        layout.HardwareLayout.DiskSet is not null
        && CountMachines(layout) > Math.Max(ShardPlacement.ReplicasDefault, MemberPlanner.First(layout).Count)
        && FindFault(layout, condition, replicas: null) is null;

    /// <summary>Why the shards cannot be placed with so many replicas; null if they can.</summary>
    public static string? FindFault(ClusterLayout layout, ClusterCondition condition, int? replicas)
    {
        if (layout.HardwareLayout.DiskSet is not { Parity: var parity })
        {
            return null;
        }

        (int least, int most) = RangeOf(layout);
        return replicas < least ? $"parity {parity} needs {least} replicas of a shard"
            : replicas > most ? $"these disks and this parity allow at most {most} replicas of a shard"
            : AllNodes(layout).Where(node => node.TakesReplicas).GroupBy(MachineOf)
                .Where(machine => !machine.Any(node => condition.Find(IdOf(node)) is { PlacesShards: true }))
                .Select(machine => $"{machine.Key} is away or runs an earlier release").FirstOrDefault();
    }

    /// <summary>The most replicas that a machine of a disk set has once they are spread.</summary>
    public static int ReplicasPerMachine(ClusterLayout layout, int shards) =>
        Math.Max(1, (int)Math.Ceiling((double)shards * RangeOf(layout).Most / CountMachines(layout)));

    public static ShardRules RulesOf(ClusterLayout layout, ClusterCondition condition, ShardPlacement placement)
    {
        var nodes = AllNodes(layout).ToDictionary(IdOf);
        var mapped = layout.HardwareLayout.Datacenters.SelectMany(one => one.DataNodes, HostOf)
            .ToDictionary(host => host.Node);
        if (layout.HardwareLayout.DiskSet is null)
        {
            ShardHost[] listed = [.. placement.Nodes
                .Select(node => nodes.GetValueOrDefault(node)?.ReplacedBy ?? node).Distinct().Select(Listed)];
            var leaving = mapped.Values.ExceptBy(listed.Select(host => host.Node), host => host.Node)
                .Select(host => host with { Stays = false });
            return ShardRules.Of([.. listed, .. leaving], placement.Replicas);
        }

        (int least, int most) = RangeOf(layout);
        var disks = mapped.Values.Select(host => condition.Find(host.Node) is { PlacesShards: true } report
            ? host with { Accepts = MemberPlanner.HasRoom(nodes[host.Node], report), Device = report.Device }
            : host with { Accepts = false });
        return new ShardRules([.. disks], Math.Clamp(placement.Replicas ?? most, least, most), most);

        ShardHost Listed(DataNodeId node) => (mapped.GetValueOrDefault(node) ?? new(node)) with { IsListed = true };
    }

    private static ShardHost HostOf(DatacenterLayout datacenter, DataNodeLayout node) => new(IdOf(node))
    {
        Machine = MachineOf(node),
        Rack = node.RackId.Length > 0 ? $"{datacenter.Name}/{node.RackId}" : null,
        DataCenter = datacenter.Name,
        IsFast = node.IsFast,
        Stays = node.TakesReplicas,
        Accepts = node.HardwareState == HardwareState.Available,
        IsInMaintenance = node.HardwareState != HardwareState.Available,
    };

    private static (int Least, int Most) RangeOf(ClusterLayout layout)
    {
        int most = MemberPlanner.First(layout).Count;
        return (Math.Min(most, (2 * layout.HardwareLayout.DiskSet!.Parity) + 1), most);
    }

    private static int CountMachines(ClusterLayout layout) =>
        AllNodes(layout).Where(node => node.TakesReplicas).DistinctBy(MachineOf).Count();

    private static string MachineOf(DataNodeLayout node) => node.MachineId is "" ? $"{IdOf(node)}" : node.MachineId;
}
