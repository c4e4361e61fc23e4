using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <summary>Wrong planners of a set with tiers, which the simulation has to find.</summary>
public static class PlantedTierFaults
{
    /// <summary>The planner takes each fast disk for a machine of its own.</summary>
    public static LayoutStep IgnoreMachines(ClusterLayout layout, ClusterCondition condition)
    {
        DatacenterLayout center = layout.HardwareLayout.Datacenters[0];
        DataNodeLayout[] nodes = [.. center.DataNodes.Select(n => n.IsFast ? n with { MachineId = "" } : n)];
        center = center with { DataNodes = nodes };
        LayoutStep step = LayoutPlanner.Next(
            layout with { HardwareLayout = layout.HardwareLayout with { Datacenters = [center] } }, condition, []);
        return step.Layout is { } next
            ? step with { Layout = next with { HardwareLayout = layout.HardwareLayout } }
            : step;
    }

    /// <summary>Every replica counts as filled and as drained.</summary>
    public static LayoutStep RemoveBeforeDrain(ClusterLayout layout, ClusterCondition condition) =>
        Misread(layout, condition, replica => replica with { InSync = true, CatchingUp = false, Drained = true });

    public static LayoutStep RemoveLiveBlobs(ClusterLayout layout, ClusterCondition condition) =>
        Misread(layout, condition, replica => replica with { Empty = true });

    /// <summary>No partition on slow disks stays open.</summary>
    public static LayoutStep RefuseOverflow(ClusterLayout layout, ClusterCondition condition)
    {
        LayoutStep step = LayoutPlanner.Next(WithSlow(layout, PartitionState.ReadWrite), condition, []);
        return step.Layout is { } next ? step with { Layout = WithSlow(next, PartitionState.ReadOnly) } : step;
    }

    public static LayoutStep MoveBack(ClusterLayout layout, ClusterCondition condition)
    {
        if (layout.PartitionLayout.Partitions.FirstOrDefault(p => p.Tier == PartitionTier.Cooled) is not
            { Replicas: [var from, ..], Id: var id })
        {
            return LayoutPlanner.Next(layout, condition, []);
        }

        DataNodeId to = SetTiers.FastNodes(layout).First();
        var move = new ReplicaMove(new(id), new(from.Hostname, from.Port), from.MountPath, to, from.MountPath, "");
        return new LayoutStep(ReplicaMoves.Begin(layout, [move]).Layout, "began to move to an emptier disk");
    }

    private static ClusterLayout WithSlow(ClusterLayout layout, PartitionState state) => layout with
    {
        PartitionLayout = layout.PartitionLayout with
        {
            Partitions = [.. layout.PartitionLayout.Partitions
                .Select(p => p.Tier == PartitionTier.Default ? p with { PartitionState = state } : p)],
        },
    };

    private static LayoutStep Misread(
        ClusterLayout layout, ClusterCondition condition, Func<ReplicaCondition, ReplicaCondition> change) =>
        LayoutPlanner.Next(
            layout, new(condition.Nodes.Select(one => one with { Replicas = [.. one.Replicas.Select(change)] })), []);
}
