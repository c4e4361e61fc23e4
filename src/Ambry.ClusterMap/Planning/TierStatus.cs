using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>Where a disk set with fast disks keeps its data, and where new data goes.</summary>
/// <param name="Copies">The copies of a new blob, of which <paramref name="FastCopies"/> lie on fast disks.</param>
/// <param name="Members">The metadata replicas, of which <paramref name="FastMembers"/> lie on fast disks.</param>
/// <param name="TakesSmall">Whether small objects go to the fast disks now; like the next for large ones.</param>
/// <param name="IsCrowded">Whether the slow disks have as many cooled partitions as they may.</param>
public sealed record TierStatus(
    TierDisks Fast,
    TierDisks Slow,
    int Copies,
    int FastCopies,
    int Members,
    int FastMembers,
    bool TakesSmall,
    bool TakesLarge,
    bool IsCrowded,
    int CoolingPartitions,
    int CooledPartitions,
    long CoolingBytesPerSecond,
    long CoolingAfterSeconds)
{
    /// <summary>The effect of the fast disks, as two sentences.</summary>
    public string Text =>
        (TakesSmall, TakesLarge) switch
        {
            (false, false) => "New objects go to the slow disks.",
            (true, true) => $"New objects have {FastCopies} of {Copies} copies on fast disks.",
            _ => $"New {(TakesSmall ? "small" : "large")} objects have {FastCopies} of {Copies} copies on fast disks, "
                + "and the others go to the slow disks.",
        }
        + (Members == 0 ? "" : $" The metadata has {FastMembers} of {Members} replicas on fast disks"
            + (2 * FastMembers > Members ? "." : ", so every write waits for a slow disk."));

    /// <summary>Null for a store without tiers.</summary>
    public static TierStatus? Of(ClusterLayout layout, ClusterCondition condition, IEnumerable<VotingGroup> groups)
    {
        if (layout.Tiers is not { } policy)
        {
            return null;
        }

        var space = new SetSpace(layout, condition);
        var partitions = new FastPartitions(layout, condition);
        DataNodeId[] members = [.. groups
            .MinBy(group => group.Members.Intersect(SetTiers.FastNodes(layout)).Count())?.Members ?? []];
        return new TierStatus(
            Sum([.. space.Fast]),
            Sum([.. space.Slow]),
            partitions.Copies,
            partitions.FastCopies,
            members.Length,
            space.Fast.Count(disk => disk.Answers && members.Contains(disk.Node)),
            partitions.IsOpen(PartitionTier.Resident),
            partitions.IsOpen(PartitionTier.Staging),
            partitions.Crowding >= 1,
            SetTiers.CountCooling(layout),
            layout.PartitionLayout.Partitions.Count(partition => partition.Tier == PartitionTier.Cooled),
            policy.BytesPerSecond,
            (long)policy.After.TotalSeconds);
    }

    private static TierDisks Sum(DiskSpace[] disks) => new(
        [.. disks.Select(disk => disk.Node.ToString())],
        disks.Sum(disk => disk.SizeBytes),
        disks.Sum(disk => disk.StoredBytes),
        disks.Where(disk => disk.Answers).Select(disk => Math.Min(1, disk.Fill)).DefaultIfEmpty().Max());
}

/// <param name="StoredBytes">The logs of the replicas on the disks that answer.</param>
/// <param name="FillMax">The used share of the fullest disk, with all its files and its headroom.</param>
public sealed record TierDisks(IReadOnlyList<string> Nodes, long TotalBytes, long StoredBytes, double FillMax);
