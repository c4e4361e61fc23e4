using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Finds the disks of a set that take over from replaced and retiring ones, or the reason why none can. Pure and
/// deterministic. Every function takes a layout in which those disks are marked.
/// </summary>
internal static class SetDeparture
{
    /// <summary>Why the disks that stay would protect the store less than before; null if they would not.</summary>
    public static string? FindFault(ClusterLayout before, ClusterLayout layout)
    {
        int parity = layout.HardwareLayout.DiskSet!.Parity;
        int disks = layout.HardwareLayout.Datacenters[0].DataNodes.Count(SetTiers.IsSlow);
        ErasureCode widest = layout.PartitionLayout.Partitions.Select(p => p.Coding ?? p.Conversion?.Code)
            .OfType<ErasureCode>().Append(new ErasureCode(ErasureCode.DataMin, parity)).MaxBy(code => code.Width);
        if (disks < widest.Width)
        {
            return $"{widest} needs {widest.Width} disks, and {disks} would remain. A code cannot change, so replace "
                + "the disk with a new one";
        }

        if (new NodeDomains(before).SpansMachines && !new NodeDomains(layout).SpansMachines)
        {
            return "a cluster needs 3 machines to survive one; replace the machine with a new one";
        }

        if (SetTiers.FindFault(layout) is { } lack)
        {
            return lack;
        }

        int needed = Math.Min(MemberPlanner.First(before).Count, (2 * parity) + 1);
        return MemberPlanner.First(layout).Count < needed
            ? $"the metadata store needs {needed} replicas to survive {needed / 2} disks, with no majority on one of "
                + "several machines, and too few disks would remain; add a disk first"
            : null;
    }

    /// <summary>The moves that have not begun. A partition with a fault does not hold up the others.</summary>
    public static MovePlan PlanMoves(ClusterLayout layout, ClusterCondition condition)
    {
        var space = new SetSpace(layout, condition);
        List<ReplicaMove> moves = [];
        List<string> faults = [];
        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions
            .OrderByDescending(p => space.BytesOf(p, p.Replicas[0])))
        {
            // A move to a leaving disk is cancelled, so its source counts again.
            ReplicaEntry[] valid =
                [.. partition.Replicas.Where(r => r.Replaces is null || !space.DiskOf(r).Layout.IsLeaving)];
            ILookup<bool, ReplicaEntry> byLeaving = valid
                .Where(replica => valid.All(other => other.Replaces != ClusterPlanner.NodeOf(replica)))
                .ToLookup(replica => space.DiskOf(replica).Layout.IsLeaving);
            List<ReplicaEntry> kept = [.. byLeaving[false]];
            bool isCooling = partition is { Cools: true, Conversion: not null, Coding: not null };
            foreach (ReplicaEntry replica in byLeaving[true].Where(one => !(isCooling && space.DiskOf(one).IsFast)))
            {
                (DiskSpace? to, string fault) = FindTarget(space, partition, replica, kept);
                if (to is null)
                {
                    faults.Add($"partition {partition.Id}: {fault}");
                    break;
                }

                kept.Add(to.ToReplica(replica.Fragment));
                moves.Add(space.Move(partition, replica, to));
            }
        }

        return new MovePlan(moves, faults);
    }

    private static (DiskSpace? To, string Fault) FindTarget(
        SetSpace space, PartitionEntry partition, ReplicaEntry replica, List<ReplicaEntry> kept)
    {
        DiskSpace from = space.DiskOf(replica);
        long bytes = space.BytesOf(partition, replica);
        bool isSpread = space.Domains.SpansMachines && space.Domains.Tolerated(partition, FailureDomain.Machine) > 0;
        ReplicaEntry[] alike = [.. kept.Where(other => other.Fragment.HasValue == replica.Fragment.HasValue)];
        IEnumerable<DiskSpace> fast = space.Fast.Where(disk => from.IsFast && disk.Node == from.Layout.ReplacedBy)
            .Except(partition.Replicas.Concat(kept).Select(space.DiskOf));
        DiskSpace[] free = [.. space.TargetsFor(partition, kept), .. fast];
        DiskSpace[] safe = [.. free.Where(disk => !isSpread || KeepsMachine(disk))];

        // A new disk of the same size holds what a full one did, although the estimate leaves it no room.
        DiskSpace? to = safe.FirstOrDefault(disk => disk.Node == from.Layout.ReplacedBy
                && (disk.HasRoomFor(bytes) || (disk.SizeBytes >= from.SizeBytes && disk.StoredBytes == 0)))
            ?? safe.FirstOrDefault(disk => disk.HasRoomFor(bytes));
        string fault = free.Length == 0 ? "every other disk in service has a replica of it; add a disk first"
            : safe.Length == 0 ? $"{partition.Coding?.ToString() ?? "it"} would not survive the loss of one machine on "
                + $"the disks that remain; add a disk to {from.Machine} or add a machine first"
            : safe.FirstOrDefault(disk => !disk.Answers) is { } silent ? $"needs {silent.Node}, which does not answer"
            : $"no disk that may take its replica has room for {bytes} bytes; delete objects or add a disk first";
        return (to, fault);

        bool KeepsMachine(DiskSpace disk) => replica.Fragment is null
            ? space.CountOn(disk.Machine, alike) == 0 || alike.DistinctBy(r => space.DiskOf(r).Machine).Count() >= 3
            : space.CountOn(disk.Machine, alike) < partition.Coding!.Value.Parity;
    }
}
