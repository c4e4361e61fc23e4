using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Tracks free space and the partitions that nodes share during replica placement. Deterministic: the same layout and
/// request give the same placement. Not thread safe. <para>The candidates are available disks with enough space, on
/// nodes without a replica of the partition. They rank in this order: the rack, then the machine, with the fewest
/// replicas of the partition; the least utilized rack, then node; the node that shares the fewest partitions with those
/// already chosen, so that a lost node's data is spread over many; its emptiest disk; the layout order.</para>
/// </summary>
internal sealed class PlacementState
{
    private readonly Dictionary<string, List<DiskSlot>> _disksByDatacenter = new(StringComparer.Ordinal);
    private readonly Dictionary<(DataNodeId Node, string MountPath), DiskSlot> _disks = [];
    private readonly Dictionary<DataNodeId, NodeSlot> _nodes = [];
    private readonly Dictionary<(int First, int Second), int> _shared = [];
    private readonly NodeDomains _domains;
    private readonly bool _isDiskSet;

    public PlacementState(ClusterLayout layout)
    {
        _domains = new NodeDomains(layout);
        _isDiskSet = layout.HardwareLayout.DiskSet is not null;
        foreach (DatacenterLayout datacenter in layout.HardwareLayout.Datacenters)
        {
            Add(datacenter);
        }

        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions)
        {
            Add(partition);
        }
    }

    public IEnumerable<DiskSlot> DisksIn(string datacenter) => _disksByDatacenter.GetValueOrDefault(datacenter) ?? [];

    public DiskSlot? FindDisk(ReplicaEntry replica) =>
        _disks.GetValueOrDefault((new DataNodeId(replica.Hostname, replica.Port), replica.MountPath));

    public NodeSlot? FindNode(DataNodeId node) => _nodes.GetValueOrDefault(node);

    /// <summary>Returns null if no disk is eligible.</summary>
    /// <param name="kept">The data centre's nodes that keep their replica of the partition.</param>
    /// <param name="barred">Further nodes to exclude.</param>
    public DiskSlot? FindBest(
        string datacenter, long bytes, IReadOnlyCollection<NodeSlot> kept, IReadOnlyCollection<NodeSlot> barred)
    {
        DiskSlot? best = null;
        var bestRank = default(Rank);
        foreach (DiskSlot disk in DisksIn(datacenter))
        {
            if (disk.FreeBytes < bytes || kept.Contains(disk.Node) || barred.Contains(disk.Node))
            {
                continue;
            }

            Rank rank = RankOf(disk, bytes, kept);
            if (best is null || rank.CompareTo(bestRank) < 0)
            {
                best = disk;
                bestRank = rank;
            }
        }

        return best;
    }

    /// <summary>
    /// Finds a disk for a fragment that keeps each rack, or failing that each machine, within the code's parity. Falls
    /// back to any eligible disk.
    /// </summary>
    /// <param name="code">Null for a full replica.</param>
    public DiskSlot? FindBest(
        string datacenter,
        long bytes,
        IReadOnlyCollection<NodeSlot> kept,
        IReadOnlyCollection<NodeSlot> barred,
        ErasureCode? code)
    {
        return (code is null ? null : Within(FailureDomain.Rack) ?? Within(FailureDomain.Machine))
            ?? FindBest(datacenter, bytes, kept, barred);

        DiskSlot? Within(FailureDomain level) =>
            FindBest(datacenter, bytes, kept, [.. barred, .. Crowded(kept, code.Value.Parity, level)]);
    }

    /// <summary>The nodes of every domain that has <paramref name="limit"/> or more of the kept nodes.</summary>
    public IEnumerable<NodeSlot> Crowded(IEnumerable<NodeSlot> kept, int limit, FailureDomain level)
    {
        HashSet<string> full = [.. kept.CountBy(node => _domains.KeyOf(node.Id, level))
            .Where(domain => domain.Value >= limit).Select(domain => domain.Key)];
        return _nodes.Values.Where(node => full.Contains(_domains.KeyOf(node.Id, level)));
    }

    /// <summary>Allocates the space and records the new neighbours.</summary>
    public void Take(DiskSlot disk, long bytes, IEnumerable<NodeSlot> neighbours)
    {
        Hold(disk, bytes);
        foreach (NodeSlot neighbour in neighbours)
        {
            Share(disk.Node, neighbour);
        }
    }

    private static void Hold(DiskSlot disk, long bytes)
    {
        disk.UsedBytes += bytes;
        disk.Node.UsedBytes += bytes;
        disk.Node.Rack.UsedBytes += bytes;
    }

    private void Add(DatacenterLayout datacenter)
    {
        var racks = new Dictionary<string, RackSlot>(StringComparer.Ordinal);
        var disks = new List<DiskSlot>();
        foreach (DataNodeLayout node in datacenter.DataNodes)
        {
            var id = new DataNodeId(node.Hostname, node.Port);

            string name = _domains.KeyOf(id, FailureDomain.Rack);
            if (!racks.TryGetValue(name, out RackSlot? rack))
            {
                racks.Add(name, rack = new RackSlot());
            }

            var slot = new NodeSlot(id, rack, _domains.MachineOf(id), _nodes.Count, datacenter.Name);
            _nodes.TryAdd(id, slot);
            foreach (DiskLayout disk in node.Disks)
            {
                bool isAvailable = node.HardwareState == HardwareState.Available && SetTiers.IsSlow(node)
                    && disk.HardwareState == HardwareState.Available;
                var place = new DiskSlot(slot, disk.MountPath, disk.CapacityInBytes, _disks.Count)
                {
                    IsShared = _isDiskSet,
                };
                _disks.TryAdd((id, disk.MountPath), place);
                if (isAvailable)
                {
                    disks.Add(place);
                    slot.CapacityBytes += disk.CapacityInBytes;
                    rack.CapacityBytes += disk.CapacityInBytes;
                }
            }
        }

        _disksByDatacenter.TryAdd(datacenter.Name, disks);
    }

    private void Add(PartitionEntry partition)
    {
        var before = new List<NodeSlot>();
        foreach (ReplicaEntry replica in partition.Replicas)
        {
            if (FindDisk(replica) is { } disk)
            {
                Take(disk, partition.ReplicaCapacityInBytes, before);
                before.Add(disk.Node);
            }
        }
    }

    private Rank RankOf(DiskSlot disk, long bytes, IReadOnlyCollection<NodeSlot> kept)
    {
        int sameRack = 0;
        int sameMachine = 0;
        int shared = 0;
        foreach (NodeSlot other in kept)
        {
            sameRack += ReferenceEquals(other.Rack, disk.Node.Rack) ? 1 : 0;
            sameMachine += other.Machine == disk.Node.Machine ? 1 : 0;
            shared += _shared.GetValueOrDefault(Pair(disk.Node, other));
        }

        NodeSlot node = disk.Node;
        return new Rank(
            sameRack,
            sameMachine,
            (double)(node.Rack.UsedBytes + bytes) / node.Rack.CapacityBytes,
            (double)(node.UsedBytes + bytes) / node.CapacityBytes,
            shared,
            (double)(disk.UsedBytes + bytes) / disk.CapacityBytes,
            disk.Order);
    }

    private void Share(NodeSlot one, NodeSlot other)
    {
        (int First, int Second) pair = Pair(one, other);
        _shared[pair] = _shared.GetValueOrDefault(pair) + 1;
    }

    private static (int First, int Second) Pair(NodeSlot one, NodeSlot other) =>
        one.Order < other.Order ? (one.Order, other.Order) : (other.Order, one.Order);

    /// <summary>The lowest rank wins. The members are in the order of the class summary.</summary>
    private readonly record struct Rank(
        int SameRack, int SameMachine, double RackUsed, double NodeUsed, int Shared, double DiskUsed, int Order)
    {
        public int CompareTo(in Rank other)
        {
            int result = SameRack.CompareTo(other.SameRack);
            result = result != 0 ? result : SameMachine.CompareTo(other.SameMachine);
            result = result != 0 ? result : RackUsed.CompareTo(other.RackUsed);
            result = result != 0 ? result : NodeUsed.CompareTo(other.NodeUsed);
            result = result != 0 ? result : Shared.CompareTo(other.Shared);
            result = result != 0 ? result : DiskUsed.CompareTo(other.DiskUsed);
            return result != 0 ? result : Order.CompareTo(other.Order);
        }
    }
}

/// <summary>A fault domain. A machine without a rack has its own.</summary>
internal sealed class RackSlot
{
    public long CapacityBytes { get; set; }

    public long UsedBytes { get; set; }
}

internal sealed class NodeSlot(DataNodeId id, RackSlot rack, string machine, int order, string datacenter)
{
    public DataNodeId Id => id;

    public RackSlot Rack => rack;

    public string Machine => machine;

    public int Order => order;

    public string Datacenter => datacenter;

    /// <summary>The capacity of the available disks.</summary>
    public long CapacityBytes { get; set; }

    public long UsedBytes { get; set; }
}

internal sealed class DiskSlot(NodeSlot node, string mountPath, long capacityBytes, int order)
{
    public NodeSlot Node => node;

    public string MountPath => mountPath;

    public long CapacityBytes => capacityBytes;

    public int Order => order;

    public long UsedBytes { get; set; }

    /// <summary>Whether its replicas share the free space, so that their capacities limit nothing.</summary>
    public bool IsShared { get; init; }

    public long FreeBytes => IsShared ? long.MaxValue : CapacityBytes - UsedBytes;
}
