using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Derives the next phase of one partition's recoding from the nodes' reports. Until the switch the old replicas
/// protect the partition alone, so a recoding can wait or be abandoned in every earlier phase. Pure.
/// </summary>
/// <param name="reported">Also reports with an older map.</param>
internal sealed class RecodingSteps(
    ClusterLayout layout, ClusterCondition reported, SetSpace space, PartitionEntry partition)
{
    private readonly Recoding _recoding = partition.Recoding!;

    /// <summary>The partition's replicas, except those on a disk that was declared lost.</summary>
    private readonly ReplicaEntry[] _own = [.. partition.Replicas.Where(replica => !IsLost(space.DiskOf(replica)))];

    /// <summary>A capacity that holds the partition's content under another code, with a quarter to spare.</summary>
    public static long CapacityFor(PartitionEntry partition, ErasureCode? code, ClusterCondition condition) =>
        Math.Clamp(
            ((ContentBytesOf(partition, condition) / (code?.Data ?? 1) * 5 / 4 >> 20) + 1) << 20,
            partition.ReplicaCapacityInBytes,
            ClusterLayoutRules.MaxReplicaBytes);

    /// <summary>The size of one whole copy of a partition that is being recoded.</summary>
    public static long ContentBytesOf(PartitionEntry partition, ClusterCondition condition) =>
        partition.Replicas.Max(replica => condition.Find(partition, replica)?.UsedBytes ?? 0)
        * (partition.Coding?.Data ?? 1);

    /// <summary>Returns the changed partition and the change, or null and the reason to wait.</summary>
    public (PartitionEntry? Next, LayoutStep Step) Next()
    {
        if (_recoding.Phase == RecodingPhase.Switched)
        {
            return FindEndWait() is { } wait
                ? (null, wait)
                : (partition.WithoutRecoding(), LayoutStep.Wait("deleted the replicas from before its recoding"));
        }

        if (_recoding.Replicas.Select(FindFailure).OfType<string>().FirstOrDefault() is { } failure)
        {
            return (partition.WithoutRecoding(), LayoutStep.Wait($"abandoned its recoding, because {failure}"));
        }

        if (_recoding.Phase == RecodingPhase.Frozen)
        {
            return NextWhileFrozen();
        }

        return (FindPause() ?? FindSourceWait() ?? FindPhaseWait()) is { } reason ? (null, reason)
            : _recoding.Phase == RecodingPhase.Waiting ? Enter(RecodingPhase.Copying, "began to recode it to")
            : _recoding.Phase == RecodingPhase.Copying ? Enter(RecodingPhase.Checking, "began to check its")
            : Enter(RecodingPhase.Frozen, "holds its changes back for the switch to");
    }

    private static bool IsLost(DiskSpace disk) =>
        disk.Layout is { IsLeaving: true, HardwareState: HardwareState.Unavailable };

    private static DataNodeId NodeOf(ReplicaEntry replica) => ClusterPlanner.NodeOf(replica);

    /// <summary>Returns to the check at any doubt, because the partition takes no changes meanwhile.</summary>
    private (PartitionEntry? Next, LayoutStep Step) NextWhileFrozen()
    {
        ReplicaEntry[] all = [.. _own, .. _recoding.Replicas];
        if (all.Any(replica => reported.Find(NodeOf(replica)) is null || PartOf(replica) is { IsOverdue: true })
            || (_own.All(IsCurrent) && FindSourceWait() is not null))
        {
            return Enter(RecodingPhase.Checking, "takes changes again, and has put off the switch to");
        }

        if (_own.FirstOrDefault(replica => PartOf(replica)?.FrozenAt is null) is { } busy)
        {
            return (null, WaitForOld($"waits for the replica on {NodeOf(busy)} to be frozen"));
        }

        return _recoding.Replicas.FirstOrDefault(replica => !HasLastRecords(replica)) is { } behind
            ? (null, WaitForNew(behind, "get the last records"))
            : (InPhase(partition.Switched(), RecodingPhase.Switched), LayoutStep.Wait($"now has {_recoding.Target}"));
    }

    private bool HasLastRecords(ReplicaEntry staged) => PartOf(staged) is { IsFilled: true, Pulled: { } pulled }
        && _own.All(old => pulled.GetValueOrDefault(NodeOf(old).ToString()).Covers(PartOf(old)!.FrozenAt!.Value));

    private string? FindFailure(ReplicaEntry staged) => space.DiskOf(staged) switch
    {
        var disk when !space.InUse.Contains(disk) => $"{disk.Node} is leaving or out of service",
        var disk when reported.FindRecoding(partition, staged) is { HasFailed: true } && IsCurrent(staged) =>
            $"the new replica on {disk.Node} is damaged",

        // The clients need the space more.
        var disk when IsStalled(staged) && reported.Find(disk.Node) is not { IsSuddenlyFull: true }
            && disk.Answers && SetSpace.UsableBytes(reported.Find(disk.Node), disk.SizeBytes) <= 0 =>
            $"the disk of {disk.Node} is full",
        _ => null,
    };

    /// <summary>Whether the recoding will not free the old replicas' space by itself while a disk is full.</summary>
    private bool IsStalled(ReplicaEntry staged) => _recoding.Phase is RecodingPhase.Copying or RecodingPhase.Checking
        && (PartOf(staged) is { IsFilled: false } || FindPause() is not null
            || (FindSourceWait() ?? FindPhaseWait()) is { IsBlocked: true });

    private LayoutStep? FindPause() =>
        layout.PartitionLayout.IsPaused && !partition.Replicas.Any(replica => space.DiskOf(replica).Layout.IsLeaving)
            ? LayoutStep.Wait($"its recoding to {_recoding.Target} is paused")
            : null;

    /// <summary>Every old replica must have the map, and so be sealed, before anything is copied from it.</summary>
    private LayoutStep? FindSourceWait() =>
        _own.FirstOrDefault(replica => !IsInSync(replica)) is { } behind
            ? reported.WaitFor(NodeOf(behind), partition.Id, "in sync")
        : space.Domains.Tolerated(partition.Coding, _own, FailureDomain.Node) < 0
            ? LayoutStep.Blocked("too few of its replicas are left for a recoding; bring back a disk")
        : null;

    private LayoutStep? FindPhaseWait()
    {
        if (_recoding.Phase == RecodingPhase.Waiting)
        {
            return _own.Length == partition.Replicas.Count && layout.PartitionLayout.Partitions.Any(IsBeingRepaired)
                ? LayoutStep.Wait("waits with its recoding until other replicas are repaired")
                : null;
        }

        if (_recoding.Replicas.Where(replica => PartOf(replica) is not { IsFilled: true }).ToList() is [_, ..] behind)
        {
            return LayoutStep.FirstOf(behind.Select(replica => WaitForNew(replica, "be filled")));
        }

        if (_own.Concat(_recoding.Replicas).Any(replica => PartOf(replica) is { IsOverdue: true }))
        {
            return WaitForOld($"waits a minute before it tries the switch to {_recoding.Target} again");
        }

        return _recoding.Phase == RecodingPhase.Copying || _own.Any(old => PartOf(old)?.ComparedShare >= 1) ? null
            : WaitForOld($"waits for the check of its {_recoding.Target}");
    }

    private LayoutStep WaitForOld(string text) =>
        _own.Select(old => PartOf(old)?.Problem).OfType<string>().FirstOrDefault() is { } problem
            ? LayoutStep.Blocked($"{text}: {problem}")
            : LayoutStep.Wait(text);

    /// <summary>Other moves and conversions are no repairs. One that cannot advance may need a recoding.</summary>
    private bool IsBeingRepaired(PartitionEntry other) => other.Conversion is null && other.Replicas.Any(replica =>
        reported.Find(other, replica) is { CatchingUp: true, Problem: null } && !space.DiskOf(replica).IsFull
        && (replica.Replaces is not { } old || LayoutPlanner.LostOf(layout).Contains(old)));

    /// <summary>Routers with an older map still read the old replicas.</summary>
    private LayoutStep? FindEndWait() =>
        _own.FirstOrDefault(r => !IsInSync(r) || PartOf(r) is not { IsFilled: true }) is { } behind
            ? reported.WaitFor(NodeOf(behind), partition.Id, "in sync")
        : reported.Nodes.FirstOrDefault(node => node.MapVersion < _recoding.Since) is { } late
            ? LayoutStep.Wait($"waits for {late.Node} to answer with the current map")
        : FindSourceWait();

    private LayoutStep WaitForNew(ReplicaEntry staged, string goal)
    {
        string text = $"waits for the new replica on {NodeOf(staged)} to {goal}";
        return PartOf(staged)?.Problem is { } cause ? LayoutStep.Blocked($"{text}: {cause}") : LayoutStep.Wait(text);
    }

    private (PartitionEntry? Next, LayoutStep Step) Enter(RecodingPhase phase, string change)
    {
        // No store is open yet, and the sealed replicas have their final size.
        long capacity = _recoding.Phase == RecodingPhase.Waiting ? CapacityFor(partition, _recoding.Code, reported) : 0;
        var next = _recoding with { ReplicaCapacityInBytes = Math.Max(capacity, _recoding.ReplicaCapacityInBytes) };
        return (InPhase(partition with { Recoding = next }, phase), LayoutStep.Wait($"{change} {_recoding.Target}"));
    }

    private PartitionEntry InPhase(PartitionEntry changed, RecodingPhase phase) =>
        changed with { Recoding = changed.Recoding! with { Phase = phase, Since = layout.Version + 1 } };

    private bool IsCurrent(ReplicaEntry replica) => reported.Find(NodeOf(replica))?.MapVersion >= _recoding.Since;

    private bool IsInSync(ReplicaEntry replica) =>
        IsCurrent(replica) && reported.Find(partition, replica) is { InSync: true };

    private RecodingCondition? PartOf(ReplicaEntry replica) =>
        IsCurrent(replica) ? reported.FindRecoding(partition, replica) : null;
}
