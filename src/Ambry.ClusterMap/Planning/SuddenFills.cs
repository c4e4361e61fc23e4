namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Finds the disks that another program has just filled, from the fall of their free space between two polls. Such a
/// disk often has room again soon, and a partition stays for good; see ADR 0190. One caller at a time.
/// </summary>
public sealed class SuddenFills(TimeProvider time)
{
    /// <summary>Meanwhile large blobs may be stored as copies, which take more space.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    /// <summary>The store itself can take a twentieth of a small disk between two measurements.</summary>
    private const long FallBytesMin = 1L << 30;

    private Dictionary<string, Sight> _disks = [];

    /// <summary>Sets <see cref="NodeCondition.IsSuddenlyFull"/>.</summary>
    public ClusterCondition Mark(ClusterLayout layout, ClusterCondition condition)
    {
        if (layout.HardwareLayout.DiskSet is null)
        {
            return condition;
        }

        _disks = layout.HardwareLayout.Datacenters[0].DataNodes.ToDictionary(
            node => $"{ClusterPlanner.IdOf(node)}",
            node => Follow(
                _disks.GetValueOrDefault($"{ClusterPlanner.IdOf(node)}"),
                condition.Find(ClusterPlanner.IdOf(node)),
                node.Disks[0].CapacityInBytes));
        return new(condition.Nodes.Select(node =>
            node.FreeBytes is not null && _disks.GetValueOrDefault(node.Node).FilledAt is { } at
            && time.GetElapsedTime(at) < WaitMax
                ? node with { IsSuddenlyFull = true }
                : node));
    }

    private Sight Follow(Sight before, NodeCondition? report, long diskBytes) =>
        (report?.FreeBytes - report?.HeadroomBytes(diskBytes)) switch
        {
            null => before,
            > 0 and long room => new(room > Math.Max(FallBytesMin, diskBytes / 20), FilledAt: null),
            _ => new(IsRoomy: false, before.IsRoomy ? time.GetTimestamp() : before.FilledAt),
        };

    private readonly record struct Sight(bool IsRoomy, long? FilledAt);
}
