using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;

namespace Ambry.Testing.Simulation.Cluster;

/// <content>Fast disks that fill up or are flushed.</content>
internal sealed partial class SimOperator
{
    private readonly HashSet<uint> _cooled = [];
    private bool _isAtRest;
    private bool _areFastFull;
    private int? _coolingSteps;

    /// <summary>A set may remove a partition at any time, but not while the replicas are compared.</summary>
    public bool IsPaused { get; set; }

    public int Cooled => _cooled.Count;

    public int Wipes { get; private set; }

    private bool HasTiers => world.Options.FastDisks > 0;

    private void BeginCooling()
    {
        (_areFastFull, _isAtRest) = (!_areFastFull && world.Options.WipeAt is null && _random.Next(2) == 0, false);
        world.Trace.Add($"the fast disks are {(_areFastFull ? "full" : "flushed")}");
        if (!_areFastFull)
        {
            Take(SetTiers.Flush(world.Layout, Survey()), "flush");
            _coolingSteps = 0;
        }
    }

    private long FreeBytesOf(SimNode node) =>
        _areFastFull && SetTiers.FastNodes(world.Layout).Contains(node.Id) ? 0 : ClusterShape.DiskBytes;

    /// <summary>The copies are so small that they usually arrive in time, even if the planner does not wait.</summary>
    private void DemandDrains(ClusterLayout next, ClusterCondition condition)
    {
        var view = new ClusterView(next, world.Nodes[0].Site.DataCenter);
        var before = new ClusterView(world.Layout, view.LocalDataCenter);
        IEnumerable<string> early =
            from node in SetTiers.FastNodes(world.Layout)
            from replica in before.ReplicasOf(node)
            where view.HasCooledFrom(node, replica.Partition)
                && condition.Find(node, replica.Partition.Value) is not { Drained: true }
            select $"partition {replica.Partition} leaves {node} before its drain";
        string? fault = early.FirstOrDefault();
        ClusterModel.Demand(fault is null, $"{fault}");
    }

    private void Observe(LayoutStep step, ClusterCondition condition)
    {
        _isAtRest = step.Text.Length == 0
            && world.Nodes.All(node => condition.Find(node.Id)?.MapVersion == world.Layout.Version);
        if (step.Layout is not { } next)
        {
            return;
        }

        TierInvariants.Check(world.Layout, next);
        DemandDrains(next, condition);
        _cooled.UnionWith(next.PartitionLayout.Partitions.Where(p => p.Tier == PartitionTier.Cooled).Select(p => p.Id));
        if (world.Options.WipeAt is var (at, disk) && _coolingSteps++ == at)
        {
            SimNode node = world.Nodes[disk];
            world.Trace.Add($"wipe {node.Site.Name}");
            node.Wipe();
            Wipes++;
            world.Watch(node.StartAsync(), $"the restart of {node.Site.Name}");
        }
    }
}
