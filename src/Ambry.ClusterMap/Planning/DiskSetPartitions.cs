using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Places the new partitions of a disk set. Deterministic; not thread safe. With three or more machines, the copies of
/// a partition lie on at least three, and a machine gets no more fragments than the code has parity.
/// </summary>
internal sealed class DiskSetPartitions
{
    private const int CopiesMin = 3;

    /// <summary>A wider code saves little, and every repair reads that many disks.</summary>
    public const int DataMax = 8;

    /// <summary>As in a single store, so that several chunks of an object are synced at once.</summary>
    private const int FirstCodedPerDisk = 4;

    /// <summary>Fewer, so that more small objects share a sync.</summary>
    private const int FirstReplicatedPerDisk = 2;

    /// <summary>Limits the stores on the only disk of a small machine, which takes part in every partition.</summary>
    private const int OpenPerDiskMax = 16;

    /// <summary>A hard disk copies this in about two hours, which bounds a move or a conversion.</summary>
    private const long ReplicaBytesMax = 1L << 40;

    /// <summary>A store seals itself at this share of its capacity.</summary>
    public const double UsableShare = 0.95;

    private readonly List<Slot> _disks = [];
    private readonly List<PartitionEntry> _added = [];
    private readonly bool _spansMachines;
    private readonly bool _lacksQuorum;
    private readonly int _copies;
    private readonly long _replicaBytes;
    private long _nextId;

    /// <param name="condition">Limits the choice to disks that answer and have room; null to use all.</param>
    /// <param name="usesMargin">Whether nearly full disks count too.</param>
    public DiskSetPartitions(ClusterLayout layout, ClusterCondition? condition, bool usesMargin = false)
    {
        var space = new SetSpace(layout, condition);
        _spansMachines = space.Domains.SpansMachines;
        _copies = DiskSetLayout.IsMirror(layout)
            ? Math.Max(1, space.Slow.Count(disk => disk.Answers))
            : CopiesOf(layout, condition);
        _disks.AddRange(space.Slow
            .Where(disk => disk.HasRoomFor(disk.FreeBytes / 2) && (usesMargin || disk.FreeBytes > disk.MarginBytes))
            .Select(disk => new Slot(disk)));
        Code = WidestCode(_disks.Select(disk => disk.Machine), _spansMachines, layout.HardwareLayout.DiskSet!.Parity);
        long smallest = _disks.Select(disk => disk.Space.SizeBytes).DefaultIfEmpty().Min();
        _replicaBytes = Math.Clamp(
            smallest / FirstCodedPerDisk >> 20 << 20, ClusterLayoutRules.MinReplicaBytes, ReplicaBytesMax);
        PartitionEntry[] all = [.. layout.PartitionLayout.Partitions.Where(partition => !partition.IsFast)];
        _nextId = layout.PartitionLayout.Partitions.Select(partition => partition.Id + 1L).DefaultIfEmpty().Max();
        Count(all, condition, space);

        int silent = space.Slow.Count(disk => !disk.Answers);
        _lacksQuorum = silent > 0 && _disks.Count + silent >= _copies
            && !all.Any(partition => partition.Coding is null && IsOpen(partition, condition) && HasQuorum(partition));

        bool HasQuorum(PartitionEntry partition) => partition.Replicas.Select(space.DiskOf).Where(disk => disk.Answers)
            .DistinctBy(disk => _spansMachines ? disk.Machine : disk.Node.ToString()).Count() >= 2;
    }

    /// <summary>The widest code that the usable disks allow; null if there is none.</summary>
    public ErasureCode? Code { get; }

    /// <summary>
    /// The copies of a replicated partition. A router of an earlier release would take two on one machine for a quorum.
    /// </summary>
    public static int CopiesOf(ClusterLayout layout, ClusterCondition? condition) =>
        DiskSetLayout.IsMirror(layout) ? DiskSetLayout.MirrorDisks
        : condition is null || DiskSetPlanner.IsUpgraded(layout, condition)
            ? Math.Max(CopiesMin, layout.HardwareLayout.DiskSet!.Parity + 1)
            : CopiesMin;

    /// <summary>The code that a set chooses for these disks; null if they are too few for one.</summary>
    /// <param name="machines">The machine of each disk.</param>
    public static ErasureCode? WidestCode(IEnumerable<string> machines, bool spansMachines, int parity)
    {
        int width = machines.CountBy(machine => machine)
            .Sum(machine => spansMachines ? Math.Min(machine.Value, parity) : machine.Value);
        var code = new ErasureCode(Math.Min(DataMax, width - parity), parity);
        return code.IsValid ? code : null;
    }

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

        // Writes go on with fewer copies, as they do in a partition with a dead disk. SetMoves adds the others later.
        if (_lacksQuorum && _added.All(partition => partition.Coding is not null)
            && Choose(code: null, _ => true, perMachine: 1) is { Count: >= 2 } survivors)
        {
            Add(code: null, survivors);
        }

        return _added;
    }

    /// <summary>Routers avoid a partition as soon as one replica is sealed.</summary>
    public static bool IsOpen(PartitionEntry partition, ClusterCondition? condition) =>
        partition.PartitionState != PartitionState.ReadOnly
        && !partition.Replicas.Any(replica => condition?.Find(partition, replica) is { Sealed: true });

    /// <summary>
    /// A narrower code is no room, so the set returns to its full width when a disk comes back. Nor is a wider one that
    /// waits for its recoding off a leaving disk.
    /// </summary>
    private void Count(IEnumerable<PartitionEntry> partitions, ClusterCondition? condition, SetSpace space)
    {
        Dictionary<DataNodeId, Slot> slots = _disks.ToDictionary(disk => disk.Space.Node);
        foreach (PartitionEntry partition in partitions)
        {
            bool isRoom = IsOpen(partition, condition) && !(partition.Coding?.Data < Code?.Data)
                && !(partition.Coding?.Data > Code?.Data
                    && partition.Replicas.Any(replica => space.DiskOf(replica).Layout.IsLeaving));
            foreach (ReplicaEntry replica in partition.Replicas)
            {
                if (!slots.TryGetValue(ClusterPlanner.NodeOf(replica), out Slot? disk))
                {
                    continue;
                }

                disk.ParityCount += replica.Fragment >= partition.Coding?.Data ? 1 : 0;
                if (isRoom)
                {
                    long used = condition?.Find(partition, replica)?.UsedBytes ?? 0;
                    disk.Of(partition.Coding).Add(partition.ReplicaCapacityInBytes, used);
                }
            }
        }
    }

    private void AddFirst(ErasureCode? code, int perDisk)
    {
        int width = code?.Width ?? _copies;
        AddWhile(code, disk => disk.Of(code).Count < perDisk, ((perDisk * _disks.Count) + width - 1) / width);
    }

    private void AddWhile(ErasureCode? code, Func<Slot, bool> isShort, int countMax)
    {
        for (int i = 0; i < countMax; i++)
        {
            List<Slot> chosen = Choose(code, isShort, code?.Parity ?? _copies);
            if (chosen.Count < (code?.Width ?? _copies) || !chosen.Any(isShort)
                || (code is null && _spansMachines && chosen.DistinctBy(disk => disk.Machine).Count() < CopiesMin))
            {
                return;
            }

            Add(code, chosen);
        }
    }

    /// <summary>Returns fewer disks than a partition needs if too few qualify.</summary>
    private List<Slot> Choose(ErasureCode? code, Func<Slot, bool> isShort, int perMachine)
    {
        List<Slot> chosen = [];
        while (chosen.Count < (code?.Width ?? _copies) && FindBest() is { } best)
        {
            chosen.Add(best);
        }

        return chosen;

        // A disk keeps half of its room for content, or the new replicas alone would fill it.
        Slot? FindBest() => _disks.Except(chosen)
            .Where(disk => disk.Of(code).Count < OpenPerDiskMax && disk.Space.HasRoomFor(disk.FreeBytes / 2))
            .Where(disk => !_spansMachines || OnMachineOf(disk) < perMachine)
            .OrderBy(disk => _spansMachines && code is not null ? 0 : OnMachineOf(disk))
            .ThenBy(disk => !isShort(disk))
            .ThenBy(disk => (double)(disk.Of(code).RoomBytes + _replicaBytes) / disk.FreeBytes)
            .FirstOrDefault();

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
            replicas.Add(disk.Space.ToReplica(fragment));
            disk.Space.Take(bytes: 0);
            disk.ParityCount += fragment >= code?.Data ? 1 : 0;
            disk.Of(code).Add(_replicaBytes, usedBytes: 0);
        }

        _added.Add(new PartitionEntry((uint)_nextId++, "default", PartitionState.ReadWrite, _replicaBytes, replicas)
        {
            Coding = code,
        });
    }

    private sealed class Slot(DiskSpace space)
    {
        private readonly OpenReplicas _coded = new();
        private readonly OpenReplicas _replicated = new();

        public DiskSpace Space { get; } = space;

        public string Machine => Space.Machine;

        /// <summary>Before the new partitions, so that equal disks stay equal.</summary>
        public long FreeBytes { get; } = space.FreeBytes;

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
