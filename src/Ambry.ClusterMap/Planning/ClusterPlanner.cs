using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Pure layout changes. Each returns either a valid layout, with the changed half's version raised by one, or all
/// faults and no layout. <see cref="ReplicaMoves"/> moves replicas; this class never does.
/// </summary>
public static class ClusterPlanner
{
    private const int MaxFaults = 100;
    private const int MaxListed = 10;

    /// <summary>A layout of a new cluster, both versions 1.</summary>
    public static ClusterLayoutResult Create(
        string clusterName, IReadOnlyList<DatacenterLayout> datacenters, PartitionRequest partitions)
    {
        var layout = new ClusterLayout(
            new HardwareLayout(clusterName, 1, datacenters), new PartitionLayout(clusterName, 0, []));
        List<string> faults = HardwareFaults(layout);
        Check(partitions, faults);
        return faults.Count > 0 ? new ClusterLayoutResult(null, faults) : AddPartitions(layout, partitions);
    }

    /// <summary>Adds a node, and its data centre if that is new. No replica moves to it.</summary>
    /// <param name="newDatacenterId">The id of a new data centre; null for the lowest free one.</param>
    public static ClusterLayoutResult AddNode(
        ClusterLayout layout, string datacenter, DataNodeLayout node, byte? newDatacenterId)
    {
        IReadOnlyList<DatacenterLayout> all = layout.HardwareLayout.Datacenters;
        if (all.Any(d => d.Name == datacenter))
        {
            return WithDatacenters(layout, [.. all.Select(d => d.Name == datacenter
                ? d with { DataNodes = [.. d.DataNodes, node] }
                : d)]);
        }

        int id = newDatacenterId ?? Enumerable.Range(1, byte.MaxValue).FirstOrDefault(i => all.All(d => d.Id != i));
        return WithDatacenters(layout, [.. all, new DatacenterLayout(datacenter, (byte)id, [node])]);
    }

    /// <summary>Adds a disk to a node. No replica moves to it.</summary>
    public static ClusterLayoutResult AddDisk(ClusterLayout layout, DataNodeId node, DiskLayout disk) =>
        WithNode(layout, node, n => n with { Disks = [.. n.Disks, disk] });

    /// <summary>Removes a disk that has no replicas.</summary>
    public static ClusterLayoutResult RemoveDisk(ClusterLayout layout, DataNodeId node, string mountPath)
    {
        if (FindNode(layout, node) is not { } known)
        {
            return Unknown(node);
        }

        if (known.Disks.All(d => d.MountPath != mountPath))
        {
            return UnknownDisk(known, mountPath);
        }

        uint[] held = [.. layout.PartitionLayout.Partitions
            .Where(p => p.Replicas.Any(r => IsOn(r, node) && r.MountPath == mountPath)).Select(p => p.Id)];
        return held.Length > 0
            ? Failed($"node {node}: disk {mountPath} still holds replicas, of partitions {Listed(held)}")
            : WithNode(layout, node, n => n with { Disks = [.. n.Disks.Where(d => d.MountPath != mountPath)] });
    }

    /// <summary>Removes partitions and their replicas. The layout does not show whether they hold blobs.</summary>
    public static ClusterLayoutResult RemovePartitions(
        ClusterLayout layout, IReadOnlyCollection<PartitionId> partitions)
    {
        ClusterLayoutResult known = WithPartitions(layout, partitions, p => p);
        var ids = partitions.Select(p => p.Value).ToHashSet();
        return known.Layout is null
            ? known
            : WithPartitions(layout, [.. layout.PartitionLayout.Partitions.Where(p => !ids.Contains(p.Id))]);
    }

    /// <summary>Removes a node that has no replicas, and its data centre if that becomes empty.</summary>
    public static ClusterLayoutResult RemoveNode(ClusterLayout layout, DataNodeId node)
    {
        if (FindNode(layout, node) is null)
        {
            return Unknown(node);
        }

        int replicas = layout.PartitionLayout.Partitions.Sum(p => p.Replicas.Count(r => IsOn(r, node)));
        return replicas > 0
            ? Failed($"node {node}: still holds {replicas} replicas")
            : WithDatacenters(layout, [.. layout.HardwareLayout.Datacenters
                .Select(d => d with { DataNodes = [.. d.DataNodes.Where(n => IdOf(n) != node)] })
                .Where(d => d.DataNodes.Count > 0)]);
    }

    /// <summary>Sets the state of a node, or of its disk at <paramref name="mountPath"/>.</summary>
    public static ClusterLayoutResult SetHardwareState(
        ClusterLayout layout, DataNodeId node, string? mountPath, HardwareState state)
    {
        // The state of such a node says whether its data is given up.
        if (FindNode(layout, node) is { IsLeaving: true })
        {
            return Failed($"node {node}: is being replaced or retired; if it has died or returned, repeat the command");
        }

        if (mountPath is null)
        {
            return WithNode(layout, node, n => n with { HardwareState = state });
        }

        return FindNode(layout, node) is { } known && known.Disks.All(d => d.MountPath != mountPath)
            ? UnknownDisk(known, mountPath)
            : WithNode(layout, node, n => n with
            {
                Disks = [.. n.Disks.Select(d => d.MountPath == mountPath ? d with { HardwareState = state } : d)],
            });
    }

    /// <summary>Sets the state of the nodes on the machine of <paramref name="node"/>, except replaced ones.</summary>
    public static ClusterLayoutResult SetMachineState(ClusterLayout layout, DataNodeId node, HardwareState state) =>
        FindNode(layout, node) is { MachineId: { Length: > 0 } machine }
            ? WithDatacenters(layout, [.. layout.HardwareLayout.Datacenters.Select(d => d with
            {
                DataNodes = [.. d.DataNodes.Select(
                    n => n.MachineId == machine && !n.IsLeaving ? n with { HardwareState = state } : n)],
            })])
            : SetHardwareState(layout, node, mountPath: null, state);

    /// <summary>Seals partitions (<see cref="PartitionState.ReadOnly"/>) or opens them again.</summary>
    public static ClusterLayoutResult SetPartitionState(
        ClusterLayout layout, IReadOnlyCollection<PartitionId> partitions, PartitionState state) =>
        WithPartitions(layout, partitions, p => p.WithState(state));

    /// <summary>
    /// Takes serving replicas of partitions out of service (<see cref="ReplicaState.Offline"/>) or returns offline ones
    /// (<see cref="ReplicaState.Standby"/>), on one node or all. Leaving replicas are unchanged.
    /// </summary>
    public static ClusterLayoutResult SetInService(
        ClusterLayout layout, IReadOnlyCollection<PartitionId> partitions, DataNodeId? node, bool isInService)
    {
        var known = layout.PartitionLayout.Partitions.ToDictionary(p => new PartitionId(p.Id));
        string[] faults = [.. partitions
            .Where(id => node is not null && known.TryGetValue(id, out PartitionEntry? partition)
                && !partition.Replicas.Any(r => IsOn(r, node.Value)))
            .Select(id => $"partition {id}: has no replica on {node}")];
        return faults.Length > 0
            ? new ClusterLayoutResult(null, faults)
            : WithPartitions(layout, partitions, p => p with { Replicas = [.. p.Replicas.Select(Change)] });

        ReplicaEntry Change(ReplicaEntry replica)
        {
            bool isServing = replica.ReplicaState is ReplicaState.Standby or ReplicaState.Leader;
            bool isChanged = (node is null || IsOn(replica, node.Value))
                && (isInService ? replica.ReplicaState == ReplicaState.Offline : isServing);
            return isChanged
                ? replica with { ReplicaState = isInService ? ReplicaState.Standby : ReplicaState.Offline }
                : replica;
        }
    }

    /// <summary>
    /// Adds partitions with ids above the existing ones and replicas in every data centre. Existing partitions do not
    /// move.
    /// </summary>
    public static ClusterLayoutResult AddPartitions(ClusterLayout layout, PartitionRequest request)
    {
        var faults = new List<string>();
        Check(request, faults);
        if (request.Coding is not null && layout.HardwareLayout.Datacenters.Count > 1)
        {
            faults.Add("coding: a cluster with several data centres cannot have coded partitions");
        }

        var planState = new PlacementState(layout);
        var added = new List<PartitionEntry>();
        IReadOnlyList<PartitionEntry> there = layout.PartitionLayout.Partitions;
        long id = there.Count == 0 ? 0 : there.Max(p => (long)p.Id) + 1;
        while (faults.Count == 0 && added.Count < request.Count)
        {
            var replicas = new List<ReplicaEntry>();
            foreach (DatacenterLayout datacenter in layout.HardwareLayout.Datacenters)
            {
                PlaceIn(planState, datacenter.Name, request, replicas, faults, added.Count);
            }

            var partition = new PartitionEntry(
                (uint)id++, request.PartitionClass, PartitionState.ReadWrite, request.ReplicaCapacityBytes, replicas);
            added.Add(request.Coding is { } code && faults.Count == 0 ? Coded(partition, code) : partition);
        }

        return faults.Count > 0
            ? new ClusterLayoutResult(null, faults)
            : WithPartitions(layout, [.. there, .. added]);
    }

    /// <summary>
    /// Brings every partition to a number of replicas in one data centre, as after that data centre was added. A
    /// partition that has as many, or a code, stays as it is.
    /// </summary>
    public static ClusterLayoutResult AddReplicas(ClusterLayout layout, string datacenter, int replicasPerPartition)
    {
        if (layout.HardwareLayout.Datacenters.All(d => d.Name != datacenter))
        {
            return Failed($"data centre {datacenter}: is not in the layout");
        }

        var faults = new List<string>();
        var planState = new PlacementState(layout);
        var all = new List<PartitionEntry>();
        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions)
        {
            var replicas = new List<ReplicaEntry>(partition.Replicas);
            List<NodeSlot> nodes = [.. replicas.Select(r => planState.FindDisk(r)!.Node)];
            var kept = nodes.Where(n => n.Datacenter == datacenter).ToList();
            while (partition.Coding is null && kept.Count < replicasPerPartition && faults.Count < MaxFaults)
            {
                if (planState.FindBest(datacenter, partition.ReplicaCapacityInBytes, kept, []) is not { } disk)
                {
                    faults.Add($"partition {partition.Id}: {NoRoom(datacenter, partition.ReplicaCapacityInBytes)}");
                    break;
                }

                planState.Take(disk, partition.ReplicaCapacityInBytes, nodes);
                kept.Add(disk.Node);
                nodes.Add(disk.Node);
                replicas.Add(EntryOn(disk));
            }

            all.Add(partition with { Replicas = replicas });
        }

        return faults.Count > 0 ? new ClusterLayoutResult(null, faults) : WithPartitions(layout, all);
    }

    /// <summary>The most common replica count per data centre; null without replicated partitions.</summary>
    public static int? ReplicasPerDatacenter(ClusterLayout layout)
    {
        var datacenters = layout.HardwareLayout.Datacenters
            .SelectMany(d => d.DataNodes.Select(n => (d.Name, Id: IdOf(n))))
            .ToDictionary(x => x.Id, x => x.Name);
        return layout.PartitionLayout.Partitions
            .Where(p => p.Coding is null)
            .SelectMany(p => p.Replicas.Where(r => r.Replaces is null)
                .GroupBy(r => datacenters[new DataNodeId(r.Hostname, r.Port)])
                .Select(group => (int?)group.Count()))
            .GroupBy(count => count)
            .OrderByDescending(group => group.Count())
            .FirstOrDefault()?.Key;
    }

    /// <summary>
    /// The partitions that a data centre can write to in the first layout but not in the second, with reasons. A coded
    /// partition counts if it cannot be read, or if no replicated partition takes its writes.
    /// </summary>
    public static IReadOnlyList<string> WritesLost(ClusterLayout from, ClusterLayout to)
    {
        var lost = new List<string>();
        foreach (DatacenterLayout datacenter in to.HardwareLayout.Datacenters)
        {
            var id = new DataCenterId(datacenter.Id);
            var after = new ClusterView(to, id);
            var writable = after.WritablePartitions.Select(p => p.Id).ToHashSet();
            var before = new ClusterView(from, id);
            bool hasFallback = after.WritablePartitions.Any(p => p.Coding is null);
            lost.AddRange(after.Partitions
                .Where(p => LacksFragments(p) && before.FindPartition(p.Id) is { } old && !LacksFragments(old))
                .Select(p => $"partition {p.Id}: too few fragments of {p.Coding} would remain to read it"));
            lost.AddRange(after.Partitions
                .Where(p => p.IsConverting && p.ServesFragments && before.FindPartition(p.Id)?.ServesFragments == false)
                .Select(p => $"partition {p.Id}: its conversion still reads from the last full replica"));
            lost.AddRange(before.WritablePartitions
                .Where(p => !writable.Contains(p.Id) && (p.Coding is null || !hasFallback))
                .Select(p => after.FindPartition(p.Id))
                .OfType<Partition>()
                .Select(p => $"partition {p.Id}: in {datacenter.Name} only "
                    + $"{p.LocalReplicas.Count(r => ReplicaEligibility.Allows(r.State, ReplicaOperation.Put))} of "
                    + $"{p.LocalReplicas.Count} replicas would take writes"));
        }

        return lost.Count <= MaxFaults ? lost : [.. lost.Take(MaxFaults), $"and {lost.Count - MaxFaults} more"];
    }

    internal static ClusterLayoutResult WithPartitions(
        ClusterLayout layout, IReadOnlyList<PartitionEntry> partitions) =>
        Checked(layout with
        {
            PartitionLayout = layout.PartitionLayout with
            {
                Version = layout.PartitionLayout.Version + 1,
                Partitions = partitions,
            },
        });

    internal static ClusterLayoutResult Failed(string fault) => new(null, [fault]);

    internal static ClusterLayoutResult Unknown(DataNodeId node) => Failed($"node {node}: is not in the layout");

    internal static string InvalidCode(ErasureCode code) =>
        $"coding {code}: must have {ErasureCode.DataMin} to {ErasureCode.DataMax} data fragments, and "
        + $"{ErasureCode.ParityMin} to {ErasureCode.ParityMax} parity fragments";

    internal static string NoRoom(string datacenter, long bytes) =>
        $"{datacenter} has no other node with a disk of {bytes} bytes free";

    internal static bool IsOn(ReplicaEntry replica, DataNodeId node) =>
        replica.Port == node.Port && replica.Hostname == node.Host;

    internal static DataNodeId NodeOf(ReplicaEntry replica) => new(replica.Hostname, replica.Port);

    internal static DataNodeId IdOf(DataNodeLayout node) => new(node.Hostname, node.Port);

    internal static ReplicaEntry EntryOn(DiskSlot disk) =>
        new(disk.Node.Id.Host, disk.Node.Id.Port, disk.MountPath);

    internal static DataNodeLayout? FindNode(ClusterLayout layout, DataNodeId node) =>
        layout.HardwareLayout.Datacenters.SelectMany(d => d.DataNodes).FirstOrDefault(n => IdOf(n) == node);

    private static bool LacksFragments(Partition partition) => partition.Coding is { } code
        && partition.Replicas.Where(r => ReplicaEligibility.Allows(r.State, ReplicaOperation.Get))
            .DistinctBy(r => r.Fragment).Sum(r => r.Fragment is null ? code.Data : 1) < code.Data;

    /// <summary>Numbers the replicas from the partition's id on, so that parity rotates over the nodes.</summary>
    private static PartitionEntry Coded(PartitionEntry partition, ErasureCode code) => partition with
    {
        Coding = code,
        Replicas = [.. partition.Replicas
            .OrderBy(r => r.Hostname, StringComparer.Ordinal).ThenBy(r => r.Port)
            .Select((r, index) => r with { Fragment = (int)((index + partition.Id) % code.Width) })],
    };

    private static ClusterLayoutResult UnknownDisk(DataNodeLayout node, string mountPath) => Failed(
        $"node {IdOf(node)}: has no disk {mountPath}; it has "
        + string.Join(", ", node.Disks.Select(d => d.MountPath)));

    private static string Listed(uint[] partitions) => string.Join(", ", partitions.Take(MaxListed))
        + (partitions.Length > MaxListed ? $" and {partitions.Length - MaxListed} more" : "");

    private static void Check(PartitionRequest request, List<string> faults)
    {
        if (request.Count is < 1 or > ClusterLayoutRules.MaxPartitions)
        {
            faults.Add($"partitions: must be 1 to {ClusterLayoutRules.MaxPartitions}");
        }

        if (request.ReplicasPerDatacenter is < 1 or > ClusterLayoutRules.MaxReplicasPerPartition)
        {
            faults.Add($"replicas: must be 1 to {ClusterLayoutRules.MaxReplicasPerPartition}");
        }

        if (request.Coding is { IsValid: false })
        {
            faults.Add(InvalidCode(request.Coding.Value));
        }

        if (request.ReplicaCapacityBytes
            is < ClusterLayoutRules.MinReplicaBytes or > ClusterLayoutRules.MaxReplicaBytes)
        {
            faults.Add($"partition capacity: must be {ClusterLayoutRules.MinReplicaBytes} to "
                + $"{ClusterLayoutRules.MaxReplicaBytes} bytes");
        }
    }

    private static void PlaceIn(
        PlacementState planState,
        string datacenter,
        PartitionRequest request,
        List<ReplicaEntry> replicas,
        List<string> faults,
        int placed)
    {
        var kept = new List<NodeSlot>();
        NodeSlot[] elsewhere = [.. replicas.Select(r => planState.FindDisk(r)!.Node)];
        int count = request.Coding?.Width ?? request.ReplicasPerDatacenter;
        for (int i = 0; i < count; i++)
        {
            if (planState.FindBest(datacenter, request.ReplicaCapacityBytes, kept, [], request.Coding) is not { } disk)
            {
                faults.Add($"after {placed} of {request.Count} partitions, for replica {i + 1} of "
                    + $"{count}: {NoRoom(datacenter, request.ReplicaCapacityBytes)}");
                return;
            }

            planState.Take(disk, request.ReplicaCapacityBytes, [.. elsewhere, .. kept]);
            kept.Add(disk.Node);
            replicas.Add(EntryOn(disk));
        }
    }

    private static ClusterLayoutResult WithNode(
        ClusterLayout layout, DataNodeId node, Func<DataNodeLayout, DataNodeLayout> change) =>
        FindNode(layout, node) is null
            ? Unknown(node)
            : WithDatacenters(layout, [.. layout.HardwareLayout.Datacenters.Select(d => d with
            {
                DataNodes = [.. d.DataNodes.Select(n => IdOf(n) == node ? change(n) : n)],
            })]);

    internal static ClusterLayoutResult WithDatacenters(
        ClusterLayout layout, IReadOnlyList<DatacenterLayout> datacenters) =>
        Checked(layout with
        {
            HardwareLayout = layout.HardwareLayout with
            {
                Version = layout.HardwareLayout.Version + 1,
                Datacenters = datacenters,
            },
        });

    internal static ClusterLayoutResult WithPartitions(
        ClusterLayout layout, IReadOnlyCollection<PartitionId> partitions, Func<PartitionEntry, PartitionEntry> change)
    {
        var ids = partitions.Select(p => p.Value).ToHashSet();
        var known = layout.PartitionLayout.Partitions.Select(p => p.Id).ToHashSet();
        string[] faults = [.. ids.Where(id => !known.Contains(id))
            .Select(id => $"partition {id}: is not in the layout")];
        return faults.Length > 0
            ? new ClusterLayoutResult(null, faults)
            : WithPartitions(layout, [.. layout.PartitionLayout.Partitions.Select(p =>
                ids.Contains(p.Id) ? change(p) : p)]);
    }

    /// <summary>Validates by a round trip through the parser, so that no unreadable layout is written.</summary>
    private static ClusterLayoutResult Checked(ClusterLayout layout) => ClusterLayout.Parse(layout.ToJson());

    /// <summary>Runs before placement, so that a hardware fault is not reported again for each partition.</summary>
    private static List<string> HardwareFaults(ClusterLayout layout)
    {
        const string NoPartitions = "layout.partitionLayout.partitions:";
        List<string> faults = [.. Checked(layout).Faults.Where(
            fault => !fault.StartsWith(NoPartitions, StringComparison.Ordinal))];
        return faults.Count > 0 ? faults : [.. ClusterLayoutRules.Check(layout)];
    }
}
