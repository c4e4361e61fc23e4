using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Begins the copying that a disk set needs: missing copies, a better spread over the machines, and room on disks that
/// fill before the others. It plans by real bytes. Deterministic; an instance serves one step.
/// </summary>
internal sealed class SetMoves
{
    /// <summary>More would take too much of the disks' bandwidth from the clients.</summary>
    private const int PartitionsAtOnce = 4;

    /// <summary>A disk gives data away once less than one part in so many is free: the size of one replica.</summary>
    private const int TightDivisor = 4;

    private readonly ClusterLayout _layout;
    private readonly ClusterCondition _condition;
    private readonly SetSpace _space;
    private readonly List<PartitionEntry> _idle = [];
    private readonly HashSet<DataNodeId> _busy = [];
    private readonly int _slots = PartitionsAtOnce;

    public SetMoves(ClusterLayout layout, ClusterCondition condition)
    {
        (_layout, _condition, _space) = (layout, condition, new SetSpace(layout, condition));
        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions)
        {
            ReplicaEntry[] targets = [.. partition.Replicas.Where(replica => replica.Replaces is not null
                || (_space.IsFilling(partition, replica) && !_space.DiskOf(replica).IsFull))];
            if (targets.Length > 0 && !IsHeldUp(partition, targets))
            {
                _slots--;
                _busy.UnionWith(targets.Select(ClusterPlanner.NodeOf));
                _busy.UnionWith(targets.Select(replica => replica.Replaces).OfType<DataNodeId>());
            }
            else if (targets.Length == 0 && partition.Conversion is null && partition.Replicas.All(Stays))
            {
                _idle.Add(partition);
            }
        }
    }

    public LayoutStep Next() =>
        AddCopies() ?? Begin(Spread(), "over the machines") ?? Begin(Balance(), "to emptier disks") ?? LayoutStep.None;

    /// <summary>Such copying may wait for days, and must not keep the other partitions waiting.</summary>
    private bool IsHeldUp(PartitionEntry partition, ReplicaEntry[] targets) =>
        targets.Any(replica => _condition.Find(partition, replica)?.Problem is not null)
        || (partition.Replicas.Any(replica => !_space.DiskOf(replica).Answers)
            && targets.All(replica => replica.Replaces is not null));

    private bool Stays(ReplicaEntry replica) => _space.DiskOf(replica).Layout.TakesReplicas
        && replica.ReplicaState is ReplicaState.Standby or ReplicaState.Leader;

    /// <summary>A replica on a full disk cannot catch up until something moves.</summary>
    private bool MayMove(PartitionEntry partition) => partition.Recoding is null && partition.Replicas.All(replica =>
        _condition.Find(partition, replica) is { } state && (state.InSync || _space.DiskOf(replica).IsFull));

    private LayoutStep? Begin(IEnumerable<ReplicaMove> planned, string where) =>
        planned.Take(_slots).ToList() is [_, ..] moves
            ? LayoutStep.Of(ReplicaMoves.Begin(_layout, moves), $"began to move {moves.Count} replicas {where}")
            : null;

    private LayoutStep? AddCopies()
    {
        int copies = DiskSetPartitions.CopiesOf(_layout, _condition);
        Dictionary<PartitionId, PartitionEntry> grown = _idle
            .Where(p => p.Coding is null && p.Replicas.Count < copies
                && p.Replicas.Any(replica => _condition.Find(p, replica) is { InSync: true }))
            .OrderBy(p => p.Replicas.Count)
            .Select(p => WithCopies(p, copies))
            .OfType<PartitionEntry>()
            .Take(_slots)
            .ToDictionary(p => new PartitionId(p.Id));
        return grown.Count == 0 ? null : LayoutStep.Of(
            ClusterPlanner.WithPartitions(_layout, grown.Keys, p => grown[new PartitionId(p.Id)]),
            $"added copies to {grown.Count} partitions");
    }

    /// <summary>Null if no disk can take a copy. The last copies wait for the machines that have none.</summary>
    private PartitionEntry? WithCopies(PartitionEntry partition, int copies)
    {
        long bytes = _space.BytesOf(partition, partition.Replicas[0]);
        bool spansMachines = _space.Domains.SpansMachines;
        List<ReplicaEntry> replicas = [.. partition.Replicas];
        while (replicas.Count < copies
            && _space.TargetsFor(partition, replicas).FirstOrDefault(disk => disk.HasRoomFor(bytes)) is { } to
            && (!spansMachines || _space.CountOn(to.Machine, replicas) == 0 || !IsCrowded(code: null, replicas)))
        {
            to.Take(bytes);
            replicas.Add(to.ToReplica(fragment: null));
        }

        return replicas.Count > partition.Replicas.Count ? partition with { Replicas = replicas } : null;
    }

    /// <summary>Copies belong on three machines, so that two remain for a write.</summary>
    private bool IsCrowded(ErasureCode? code, IEnumerable<ReplicaEntry> replicas) =>
        _space.Domains.Tolerated(code, replicas, FailureDomain.Machine) < (code is null ? 2 : 1);

    private IEnumerable<ReplicaMove> Spread()
    {
        foreach (PartitionEntry partition in (_space.Domains.SpansMachines ? _idle : []).Where(p =>
            IsCrowded(p.Coding, p.Replicas) && MayMove(p)
            && (p.Coding is not { } code || _space.Domains.Fits(code, FailureDomain.Machine))))
        {
            ReplicaEntry from =
                partition.Replicas.MaxBy(replica => (CountBeside(replica), -_space.DiskOf(replica).FreeBytes))!;
            long bytes = _space.BytesOf(partition, from);
            if (_space.TargetsFor(partition, partition.Replicas).FirstOrDefault(d => d.HasRoomFor(bytes)) is { } to
                && _space.CountOn(to.Machine, partition.Replicas) + 1 < CountBeside(from))
            {
                yield return _space.Move(partition, from, to);
            }

            int CountBeside(ReplicaEntry replica) => _space.CountOn(_space.DiskOf(replica).Machine, partition.Replicas);
        }
    }

    /// <summary>
    /// A disk takes part in one move at a time, because its free space is measured only every few seconds. For the same
    /// reason the sources take turns by their stored bytes, which are current. A recoding takes its room only for a
    /// while, so meanwhile only nearly full disks give data away.
    /// </summary>
    private IEnumerable<ReplicaMove> Balance()
    {
        bool isRecoding = !_layout.PartitionLayout.IsPaused && RecodingTargets.Running(_layout) is not [];
        foreach (DiskSpace source in _space.InUse
            .Where(disk => disk.Answers && _condition.Find(disk.Node) is not { IsSuddenlyFull: true }
                && disk.FreeBytes < (isRecoding ? disk.MarginBytes : disk.SizeBytes / TightDivisor))
            .OrderBy(disk => disk.FreeBytes > disk.MarginBytes)
            .ThenByDescending(disk => (double)disk.StoredBytes / disk.SizeBytes))
        {
            if (!_busy.Contains(source.Node) && ChoicesFor(source).MaxBy(choice => choice.Rank) is { } best)
            {
                _idle.Remove(best.Partition);
                _busy.UnionWith([source.Node, best.To.Node]);
                yield return _space.Move(best.Partition, best.From, best.To);
            }
        }
    }

    /// <summary>
    /// The target keeps clearly more room than the source had, so no move is ever undone. A replica that is behind on a
    /// full disk goes first, however small it is.
    /// </summary>
    private IEnumerable<Choice> ChoicesFor(DiskSpace source) =>
        from partition in _idle
        from replica in partition.Replicas
        where ClusterPlanner.IsOn(replica, source.Node) && MayMove(partition)
        let bytes = _space.BytesOf(partition, replica)
        let isBehind = source.IsFull && _condition.Find(partition, replica) is { InSync: false } or { Lags: true }
        where isBehind || (!source.IsFast && bytes >= DiskSetLayout.SegmentBytesFor(source.SizeBytes))
        from to in _space.TargetsFor(partition, [])
        where !_busy.Contains(to.Node)
            && to.HasRoomFor(bytes + RoomOf(source) + Math.Max(bytes / 4, to.MarginBytes))
            && KeepsSpread(partition, replica, to)
        let gain = (double)bytes * (to.FreeBytes - source.FreeBytes - bytes)
        select new Choice(partition, replica, to, (isBehind, gain));

    /// <summary>Counts deleted content, or replicas would follow every round of compaction under overwrites.</summary>
    private long RoomOf(DiskSpace disk) =>
        disk.IsFull ? 0 : disk.FreeBytes + (_condition.Find(disk.Node)?.DeletedBytes ?? 0);

    private bool KeepsSpread(PartitionEntry partition, ReplicaEntry from, DiskSpace to)
    {
        ReplicaEntry[] others = [.. partition.Replicas.Where(replica => replica != from)];
        ReplicaEntry[] after = [.. others, to.ToReplica(from.Fragment)];
        return _space.CountOn(to.Machine, others) <= _space.CountOn(_space.DiskOf(from).Machine, others)
            || (!IsCrowded(partition.Coding, after)
                && _space.Domains.Tolerated(partition.Coding, after, FailureDomain.Machine)
                    >= _space.Domains.Tolerated(partition, FailureDomain.Machine));
    }

    /// <param name="Rank">The gain is the drop in the sum of the squared free bytes of both disks.</param>
    private sealed record Choice(
        PartitionEntry Partition, ReplicaEntry From, DiskSpace To, (bool IsBehind, double Gain) Rank);
}
