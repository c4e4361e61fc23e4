using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>Finds where a disk set can write most. Pure.</summary>
public static class SetRoom
{
    /// <summary>
    /// The planner adds a partition on any disks that hold its copies, on three machines if it can. Returns the room of
    /// the tightest disk in the best such choice; null if there is none.
    /// </summary>
    /// <param name="roomOf">Returns null for a disk that takes no writes.</param>
    public static long? FindBest(ClusterLayout layout, Func<DataNodeId, long?> roomOf)
    {
        var space = new SetSpace(layout, condition: null);
        int copies = DiskSetPartitions.CopiesOf(layout, condition: null);
        int machinesMin = space.Domains.SpansMachines ? DiskSetLayout.DisksMin : 1;
        HashSet<string> machines = [];
        foreach (var (at, disk) in space.Slow.OrderByDescending(one => roomOf(one.Node)).Index())
        {
            machines.Add(disk.Machine);
            if (at + 1 >= copies && machines.Count >= machinesMin)
            {
                return roomOf(disk.Node);
            }
        }

        return null;
    }
}
