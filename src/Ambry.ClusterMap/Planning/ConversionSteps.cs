using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Derives the next change of one partition's conversion from the map, assuming that its replicas are in sync and that
/// a leaving one is drained. Pure.
/// </summary>
internal sealed class ConversionSteps(ClusterLayout layout, PartitionEntry partition)
{
    private readonly NodeDomains _domains = new(layout);
    private readonly ErasureCode _code = partition.Conversion!.Code;

    /// <summary>Returns the changed partition and the change, or null and the reason.</summary>
    public (PartitionEntry? Next, string Text) Next()
    {
        ReplicaEntry[] full = [.. partition.Replicas.Where(replica => replica.Fragment is null)];
        if (full.FirstOrDefault(replica => replica.ReplicaState == ReplicaState.Inactive) is { } leaving)
        {
            return FindLostLevel(leaving) is { } lost
                ? (null, NeedsSpare(lost))
                : (partition with { Replicas = Without(leaving) }, $"removed the full replica on {NodeOf(leaving)}");
        }

        if (PlaceFragments(partition.Replicas) is [_, ..] added)
        {
            return (Begun() with { Replicas = [.. partition.Replicas, .. added] },
                $"added fragments of {_code} on {string.Join(", ", added.Select(NodeOf))}");
        }

        if (full.Length > 0)
        {
            return Drain(full);
        }

        if (MissingNumbers(partition.Replicas).Any())
        {
            return (null, $"{_code} needs {_code.Width} nodes with room for a replica; add a disk");
        }

        PartitionState state = partition.Conversion!.Reopens ? PartitionState.ReadWrite : partition.PartitionState;
        return (partition with { Conversion = null, PartitionState = state }, $"is converted to {_code}");
    }

    private static DataNodeId NodeOf(ReplicaEntry replica) => ClusterPlanner.NodeOf(replica);

    private PartitionEntry Begun() => partition.Coding is not null ? partition : partition with
    {
        Coding = _code,
        PartitionState = PartitionState.ReadOnly,
        Conversion = new Conversion(_code, Reopens: partition.IsOpen && (layout.Tiers is null || !partition.IsFast)),
    };

    /// <summary>Prefers a replica whose node can take a fragment, which may make the next removal safe.</summary>
    private (PartitionEntry? Next, string Text) Drain(ReplicaEntry[] full)
    {
        ReplicaEntry? first = full
            .Where(replica => FindLostLevel(replica) is null)
            .OrderBy(replica => PlaceFragments(Without(replica)).Count == 0)
            .FirstOrDefault();
        if (first is null)
        {
            return (null, NeedsSpare(FindLostLevel(full[0])!.Value));
        }

        ReplicaEntry[] replicas =
            [.. partition.Replicas.Select(r => r == first ? r with { ReplicaState = ReplicaState.Inactive } : r)];
        return (Begun() with { Replicas = replicas }, $"began to drain the full replica on {NodeOf(first)}");
    }

    /// <summary>The narrowest kind of failure that the partition would no longer survive without a replica.</summary>
    private FailureDomain? FindLostLevel(ReplicaEntry replica) => Enum.GetValues<FailureDomain>()
        .Where(level => level == FailureDomain.Node || _domains.Tolerated(_code, partition.Replicas, level) > 0)
        .Where(level => _domains.Tolerated(_code, Without(replica), level) < 1)
        .Cast<FailureDomain?>()
        .FirstOrDefault();

    private string NeedsSpare(FailureDomain level)
    {
        string domain = level == FailureDomain.Node ? "disk" : level.ToString().ToLowerInvariant();
        return $"on the way to {_code} it would not survive the loss of one {domain}; add a spare disk"
            + (level == FailureDomain.Node ? "" : $" in another {domain}") + ", or choose fewer data fragments";
    }

    private ReplicaEntry[] Without(ReplicaEntry replica) => [.. partition.Replicas.Where(other => other != replica)];

    /// <summary>The numbers start at the partition's id, so that parity rotates over the nodes.</summary>
    private IEnumerable<int> MissingNumbers(IReadOnlyList<ReplicaEntry> replicas) => Enumerable.Range(0, _code.Width)
        .Select(index => (int)((index + partition.Id) % _code.Width))
        .Where(number => replicas.All(replica => replica.Fragment != number));

    /// <summary>Places as many missing fragments as the free nodes and the widest possible spread allow.</summary>
    private List<ReplicaEntry> PlaceFragments(IReadOnlyList<ReplicaEntry> replicas)
    {
        PartitionEntry[] partitions = [.. layout.PartitionLayout.Partitions.Select(
            other => other.Id == partition.Id ? partition with { Replicas = replicas } : other)];
        var state = new PlacementState(
            layout with { PartitionLayout = layout.PartitionLayout with { Partitions = partitions } });
        FailureDomain level = Enum.GetValues<FailureDomain>().LastOrDefault(each => _domains.Fits(_code, each));
        List<NodeSlot> kept = [.. replicas.Where(r => r.Fragment is not null).Select(r => state.FindDisk(r)!.Node)];
        NodeSlot[] full = [.. replicas.Where(r => r.Fragment is null).Select(r => state.FindDisk(r)!.Node)];
        string datacenter = layout.HardwareLayout.Datacenters[0].Name;
        var added = new List<ReplicaEntry>();
        foreach (int number in MissingNumbers(replicas))
        {
            NodeSlot[] barred = [.. full, .. state.Crowded(kept, _code.Parity, level)];
            if (state.FindBest(datacenter, partition.ReplicaCapacityInBytes, kept, barred) is not { } disk)
            {
                break;
            }

            state.Take(disk, partition.ReplicaCapacityInBytes, kept);
            kept.Add(disk.Node);
            added.Add(ClusterPlanner.EntryOn(disk) with { Fragment = number });
        }

        return added;
    }
}
