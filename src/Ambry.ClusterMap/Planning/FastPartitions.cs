namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Opens and seals the partitions on a set's fast disks, and queues the oldest for cooling when those need room. Slow
/// disks take the copies that lack a fast disk on a machine of their own. Deterministic; an instance serves one step.
/// </summary>
internal sealed class FastPartitions
{
    /// <summary>A report lists the replicas of a machine only up to 10,000.</summary>
    public const int CooledPerMachineMax = 8000;

    /// <summary>The share of a slow disk that the last and the spare segments of cooled replicas may take.</summary>
    public const double OverheadShareMax = 0.03;

    /// <summary>Small blobs gain most from fast disks, so their partitions may pass both limits a little.</summary>
    private const double ResidentAllowance = 1.125;

    private const double CoolFrom = 0.60;
    private const double CoolTo = 0.50;

    /// <summary>Large blobs stop first, so that sustained uploads leave room for small ones.</summary>
    private const double StagingFillMax = 0.70;

    /// <summary>The rest is for metadata. From 80 % a disk would shorten the retention of deleted objects.</summary>
    private const double FillMax = 0.75;

    /// <summary>One takes the writes while the other is replaced.</summary>
    private const int OpenPerDisk = 2;

    private const int PartitionsPerDisk = 16;

    /// <summary>A store keeps 3 % of its capacity for blobs that only its peers took. That must hold a chunk.</summary>
    private const long CapacityBytesMin = 256L << 20;

    private readonly ClusterLayout _layout;
    private readonly ClusterCondition _condition;
    private readonly SetSpace _space;
    private readonly List<PartitionEntry> _fast;
    private readonly long _sealBytes;

    public FastPartitions(ClusterLayout layout, ClusterCondition condition)
    {
        (_layout, _condition, _space) = (layout, condition, new SetSpace(layout, condition));
        _fast = [.. layout.PartitionLayout.Partitions.Where(partition => partition.IsFast)];
        _sealBytes = _space.Fast.Select(disk => disk.SizeBytes).DefaultIfEmpty().Min() / PartitionsPerDisk;
        Copies = DiskSetPartitions.CopiesOf(layout, condition: null);
        FastCopies = Choose(_space.InUse).Count(disk => disk.IsFast);
    }

    public int Copies { get; }

    /// <summary>The copies of a new partition that lie on fast disks.</summary>
    public int FastCopies { get; }

    /// <summary>How near the cooled replicas are to one of their limits; 1 at the limit.</summary>
    public double Crowding
    {
        get
        {
            ILookup<DiskSpace, long> segments = _layout.PartitionLayout.Partitions
                .Where(partition => partition.Tier == PartitionTier.Cooled)
                .SelectMany(p => p.Replicas, (p, r) => (Disk: _space.DiskOf(r), _condition.Find(p, r)?.SegmentBytes))
                .ToLookup(each => each.Disk, each => each.SegmentBytes ?? 0);
            return segments.GroupBy(disk => disk.Key.Machine)
                .Select(machine => (double)machine.Sum(disk => disk.Count()) / CooledPerMachineMax)
                .Concat(segments.Select(disk => 2 * disk.Sum() / (OverheadShareMax * disk.Key.SizeBytes)))
                .DefaultIfEmpty().Max();
        }
    }

    /// <summary>Whether a partition of this tier takes blobs with all its copies.</summary>
    public bool IsOpen(PartitionTier tier) => OpenOf(tier).Any();

    public LayoutStep Next() =>
        SetTiers.Change(_layout, MustSeal, p => p.WithState(PartitionState.ReadOnly), "sealed")
        ?? (SetTiers.IsUnsettled(_layout, _condition) ? null : Open() ?? Queue())
        ?? LayoutStep.None;

    private long BytesOf(PartitionEntry partition) => _space.BytesOf(partition, partition.Replicas[0]);

    private IEnumerable<DiskSpace> DisksOf(PartitionEntry partition) => partition.Replicas.Select(_space.DiskOf);

    private IEnumerable<PartitionEntry> OpenOf(PartitionTier tier) =>
        _fast.Where(p => p.Tier == tier && p.IsOpen && DisksOf(p).All(disk => disk.Answers && IsInUse(disk)));

    private bool IsInUse(DiskSpace disk) => _space.InUse.Contains(disk);

    private bool MustSeal(PartitionEntry partition) => partition is { IsFast: true, IsOpen: true }
        && (partition.Cools || BytesOf(partition) >= Math.Min(_sealBytes, partition.ReplicaCapacityInBytes / 2)
            || DisksOf(partition).Any(disk => disk.IsFull || IsOverfilled(disk, partition)));

    /// <summary>A nearly empty partition stays open, because its successor would take more space than it.</summary>
    private bool IsOverfilled(DiskSpace disk, PartitionEntry partition) =>
        disk is { IsFast: true, Answers: true, Fill: >= FillMax } && BytesOf(partition) > _sealBytes / 16;

    private LayoutStep? Open()
    {
        int before = _fast.Count;
        uint id = _layout.PartitionLayout.Partitions.Max(partition => partition.Id);
        double crowding = Crowding;
        while (FastCopies > 0 && crowding < ResidentAllowance && Place(PartitionTier.Resident, FillMax) is { } disks)
        {
            Add(++id, PartitionEntry.Resident, disks);
        }

        // With one fast disk a write waits for a slow one anyway.
        while (FastCopies > 1 && crowding < 1 && Place(PartitionTier.Staging, StagingFillMax) is { } disks)
        {
            Add(++id, PartitionEntry.Staging, disks);
        }

        return _fast.Count == before ? null : LayoutStep.Of(
            ClusterPlanner.WithPartitions(_layout, [.. _layout.PartitionLayout.Partitions, .. _fast.Skip(before)]),
            $"added {_fast.Count - before} fast partitions");
    }

    /// <summary>The capacity is twice the planned size, so that replicas never seal themselves one by one.</summary>
    private void Add(uint id, string name, List<DiskSpace> disks)
    {
        long capacity = Math.Max(CapacityBytesMin, (2 * _sealBytes) >> 20 << 20);
        _fast.Add(new(id, name, PartitionState.ReadWrite, capacity, [.. disks.Select(disk => disk.ToReplica(null))]));
    }

    /// <summary>Null unless a fast disk lacks an open partition, and all disks have room to fill a new one.</summary>
    private List<DiskSpace>? Place(PartitionTier tier, double fillMax)
    {
        ILookup<DiskSpace, long> rooms = OpenOf(tier)
            .SelectMany(DisksOf, (partition, disk) => (disk, Room: _sealBytes - BytesOf(partition)))
            .ToLookup(each => each.disk, each => each.Room);
        List<DiskSpace> chosen =
            Choose(_space.InUse.Where(HasRoom).OrderBy(disk => (rooms[disk].Count(), disk.Fill)));
        bool isSpread = !_space.Domains.SpansMachines
            || chosen.DistinctBy(disk => disk.Machine).Count() >= DiskSetLayout.DisksMin;
        return chosen.Count == Copies && isSpread && chosen.Count(disk => disk.IsFast) >= FastCopies
            && chosen.Exists(disk => disk.IsFast && rooms[disk].Count() < OpenPerDisk)
                ? chosen
                : null;

        bool HasRoom(DiskSpace disk) => rooms[disk].Sum() + _sealBytes is var bytes
            && disk.HasRoomFor(bytes + disk.MarginBytes)
            && (!disk.IsFast || disk.Fill + ((double)bytes / disk.SizeBytes) <= fillMax);
    }

    /// <summary>Machines come before speed.</summary>
    private List<DiskSpace> Choose(IEnumerable<DiskSpace> candidates)
    {
        List<DiskSpace> chosen = [];
        DiskSpace[] all = [.. candidates];
        while (chosen.Count < Copies && all.Except(chosen)
            .MinBy(disk => (chosen.Count(other => other.Machine == disk.Machine), !disk.IsFast)) is { } best)
        {
            chosen.Add(best);
        }

        return chosen;
    }

    /// <summary>Open partitions stay, or other files on a fast disk would cause a stream of tiny ones.</summary>
    private LayoutStep? Queue()
    {
        HashSet<uint> due = [.. _fast.Where(IsMisplaced).Concat(FindStrandedLists()).Select(partition => partition.Id)];
        foreach (DiskSpace disk in _space.Fast.Where(disk => disk is { Answers: true, Fill: >= CoolFrom }))
        {
            ILookup<bool, PartitionEntry> byQueued =
                _fast.Where(p => DisksOf(p).Contains(disk)).ToLookup(p => p.Cools || due.Contains(p.Id));
            double excess = ((disk.Fill - CoolTo) * disk.SizeBytes) - byQueued[true].Sum(BytesOf);
            foreach (PartitionEntry partition in byQueued[false].Where(p => !p.IsOpen)
                .OrderBy(p => (p.Tier == PartitionTier.Resident, p.Id)).TakeWhile(_ => excess > 0))
            {
                due.Add(partition.Id);
                excess -= BytesOf(partition);
            }
        }

        return SetTiers.Change(_layout, p => !p.Cools && due.Contains(p.Id), p => p.QueueCooling(), "queued");
    }

    /// <summary>
    /// The partitions with lists whose chunks may lie on the slow disks. Earlier releases wrote every list to a fast
    /// disk, and a router still does while the slow disks fail.
    /// </summary>
    private IEnumerable<PartitionEntry> FindStrandedLists()
    {
        bool hasSlowChunks = _layout.PartitionLayout.Partitions.Any(p => p.Cools || p.Tier == PartitionTier.Cooled
            || (p.Coding is not null && p.Replicas.Any(one => _condition.Find(p, one) is { LastLsn: > 0 })));
        return _fast.Where(p => hasSlowChunks && p.Replicas.Any(one => _condition.Find(p, one) is { HasLists: true }));
    }

    /// <summary>After fast disks came or went, or an operator's conversion.</summary>
    private bool IsMisplaced(PartitionEntry partition) =>
        partition.Coding is not null || DisksOf(partition).Count(disk => disk.IsFast) < Math.Max(1, FastCopies);
}
