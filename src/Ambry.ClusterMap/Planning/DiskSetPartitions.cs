using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Places the new partitions of a disk set. Deterministic; not thread safe. With three or more machines, a machine gets
/// one copy of a partition, or as many fragments as the code has parity.
/// </summary>
internal sealed class DiskSetPartitions
{
    public const int Copies = 3;

    /// <summary>A wider code saves little, and every repair reads that many disks.</summary>
    private const int DataMax = 8;

    /// <summary>As in a single store, so that several chunks of an object are synced at once.</summary>
    private const int FirstCodedPerDisk = 4;

    /// <summary>Fewer, so that more small objects share a sync.</summary>
    private const int FirstReplicatedPerDisk = 2;

    /// <summary>Limits the stores on the only disk of a small machine, which takes part in every partition.</summary>
    private const int OpenPerDiskMax = 16;

    /// <summary>A hard disk copies this in about two hours, which bounds a move or a conversion.</summary>
    private const long ReplicaBytesMax = 1L << 40;

    /// <summary>A store seals itself at this share of its capacity.</summary>
    private const double UsableShare = 0.95;

    private readonly List<Slot> _disks = [];
    private readonly List<PartitionEntry> _added = [];
    private readonly bool _spansMachines;
    private readonly long _replicaBytes;
    private long _nextId;

    /// <param name="condition">Limits the choice to disks that answer and have room; null to use all.</param>
    public DiskSetPartitions(ClusterLayout layout, ClusterCondition? condition)
    {
        var domains = new NodeDomains(layout);
        _spansMachines = domains.SpansMachines;
        ILookup<DataNodeId, (PartitionEntry Partition, ReplicaEntry Replica)> held = layout.PartitionLayout.Partitions
            .SelectMany(partition => partition.Replicas, (partition, replica) => (partition, replica))
            .ToLookup(pair => ClusterPlanner.NodeOf(pair.replica));
        foreach (DataNodeLayout node in layout.HardwareLayout.Datacenters[0].DataNodes.Where(IsInUse))
        {
            DataNodeId id = ClusterPlanner.IdOf(node);
            long size = node.Disks[0].CapacityInBytes;
            long free = condition is null ? size : UsableBytes(condition.Find(id), size);

            // Far above the limit at which partitions are sealed, so that disks that fill together get no more.
            if (free > size / 20)
            {
                _disks.Add(new Slot(id, node.Disks[0].MountPath, domains.MachineOf(id), size, free));
                Count(_disks[^1], held[id], condition);
            }
        }

        int parity = layout.HardwareLayout.DiskSet!.Parity;
        var code = new ErasureCode(Math.Min(DataMax, WidthMax(parity) - parity), parity);
        Code = code.IsValid ? code : null;
        long smallest = _disks.Select(disk => disk.SizeBytes).DefaultIfEmpty().Min();
        _replicaBytes = Math.Clamp(
            smallest / FirstCodedPerDisk >> 20 << 20, ClusterLayoutRules.MinReplicaBytes, ReplicaBytesMax);
        _nextId = layout.PartitionLayout.Partitions.Select(partition => partition.Id + 1L).DefaultIfEmpty().Max();
    }

    /// <summary>The widest code that the usable disks allow; null if there is none.</summary>
    public ErasureCode? Code { get; }

    /// <summary>The free bytes of a disk above the headroom of its stores; 0 if it does not answer.</summary>
    public static long UsableBytes(NodeCondition? node, long diskBytes) => node is { FreeBytes: { } free }
        ? Math.Min(free, diskBytes) - ((node.Replicas.Count + 4) * DiskSetLayout.SegmentBytesFor(diskBytes))
        : 0;

    /// <summary>The partitions that give new disks their first open replicas of both kinds.</summary>
    public IReadOnlyList<PartitionEntry> AddFirst()
    {
        AddFirst(code: null, FirstReplicatedPerDisk);
        if (Code is not null)
        {
            AddFirst(Code, FirstCodedPerDisk);
        }

        return _added;
    }

    /// <summary>The partitions that give every disk with space one replica's room of both kinds.</summary>
    public IReadOnlyList<PartitionEntry> AddRoom()
    {
        foreach (ErasureCode? code in new[] { null, Code }.Distinct())
        {
            AddWhile(code, disk => disk.Of(code).RoomBytes < Math.Min(disk.FreeBytes, _replicaBytes), int.MaxValue);
        }

        return _added;
    }

    private static bool IsInUse(DataNodeLayout node) => node.TakesReplicas
        && node.HardwareState == HardwareState.Available && node.Disks[0].HardwareState == HardwareState.Available;

    private static void Count(
        Slot disk, IEnumerable<(PartitionEntry Partition, ReplicaEntry Replica)> held, ClusterCondition? condition)
    {
        foreach ((PartitionEntry partition, ReplicaEntry replica) in held)
        {
            disk.ParityCount += replica.Fragment >= partition.Coding?.Data ? 1 : 0;
            ReplicaCondition? state = condition?.Find(disk.Node, partition.Id);
            if (partition.PartitionState != PartitionState.ReadOnly && state is not { Sealed: true })
            {
                disk.Of(partition.Coding).Add(partition.ReplicaCapacityInBytes, state?.UsedBytes ?? 0);
            }
        }
    }

    private int WidthMax(int perMachine) => _disks
        .GroupBy(disk => disk.Machine)
        .Sum(machine => _spansMachines ? Math.Min(machine.Count(), perMachine) : machine.Count());

    private void AddFirst(ErasureCode? code, int perDisk)
    {
        int width = code?.Width ?? Copies;
        AddWhile(code, disk => disk.Of(code).Count < perDisk, ((perDisk * _disks.Count) + width - 1) / width);
    }

    private void AddWhile(ErasureCode? code, Func<Slot, bool> isShort, int countMax)
    {
        for (int i = 0; i < countMax && Choose(code, isShort) is { } chosen && chosen.Any(isShort); i++)
        {
            Add(code, chosen);
        }
    }

    /// <summary>Null if too few disks qualify.</summary>
    private List<Slot>? Choose(ErasureCode? code, Func<Slot, bool> isShort)
    {
        List<Slot> chosen = [];
        int perMachine = _spansMachines ? code?.Parity ?? 1 : int.MaxValue;
        while (chosen.Count < (code?.Width ?? Copies))
        {
            Slot? best = _disks.Except(chosen)
                .Where(disk => disk.Of(code).Count < OpenPerDiskMax && OnMachineOf(disk) < perMachine)
                .OrderBy(disk => _spansMachines ? 0 : OnMachineOf(disk))
                .ThenBy(disk => !isShort(disk))
                .ThenBy(disk => (double)(disk.Of(code).RoomBytes + _replicaBytes) / disk.FreeBytes)
                .FirstOrDefault();
            if (best is null)
            {
                return null;
            }

            chosen.Add(best);
        }

        return chosen;

        int OnMachineOf(Slot disk) => chosen.Count(other => other.Machine == disk.Machine);
    }

    /// <summary>Healthy reads skip parity, so it goes to the disks that have the least of it.</summary>
    private void Add(ErasureCode? code, List<Slot> chosen)
    {
        int turn = (int)(_nextId % chosen.Count);
        Slot[] ordered = [.. chosen.Skip(turn).Concat(chosen.Take(turn)).OrderByDescending(disk => disk.ParityCount)];
        var replicas = new List<ReplicaEntry>();
        foreach (Slot disk in ordered)
        {
            int? fragment = code is null ? null : replicas.Count;
            replicas.Add(new ReplicaEntry(disk.Node.Host, disk.Node.Port, disk.MountPath) { Fragment = fragment });
            disk.ParityCount += fragment >= code?.Data ? 1 : 0;
            disk.Of(code).Add(_replicaBytes, usedBytes: 0);
        }

        _added.Add(new PartitionEntry((uint)_nextId++, "default", PartitionState.ReadWrite, _replicaBytes, replicas)
        {
            Coding = code,
        });
    }

    private sealed class Slot(DataNodeId node, string mountPath, string machine, long sizeBytes, long freeBytes)
    {
        private readonly OpenReplicas _coded = new();
        private readonly OpenReplicas _replicated = new();

        public DataNodeId Node => node;

        public string MountPath => mountPath;

        public string Machine => machine;

        public long SizeBytes => sizeBytes;

        public long FreeBytes => freeBytes;

        public int ParityCount { get; set; }

        public OpenReplicas Of(ErasureCode? code) => code is null ? _replicated : _coded;
    }

    private sealed class OpenReplicas
    {
        public int Count { get; private set; }

        public long RoomBytes { get; private set; }

        public void Add(long capacityBytes, long usedBytes)
        {
            Count++;
            RoomBytes += Math.Max(0, (long)(capacityBytes * UsableShare) - usedBytes);
        }
    }
}
