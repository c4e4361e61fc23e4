using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <content>Conversions and replaced machines, which the product's <see cref="LayoutPlanner"/> carries out.</content>
internal sealed partial class SimOperator
{
    private (SimNode[] Old, DataNodeId[] New)? _wanted;
    private string _waitsFor = "";

    public int Conversions { get; private set; }

    public int LostMachines { get; private set; }

    private string? UnfinishedCoded =>
        _wanted is not null || (HasTiers ? !_isAtRest : LayoutPlanner.HasWork(world.Layout))
        ? $"the layout {_waitsFor}"
        : null;

    /// <summary>A machine is off for good, and a new one takes its place.</summary>
    public void Replace(SimNode[] lost)
    {
        world.Trace.Add($"machine {lost[0].MachineId} is lost for good");
        Changes++;
        LostMachines++;
        foreach (SimNode node in lost)
        {
            node.CutPower();
            world.Retire(node);
        }

        AddSuccessors(lost);
    }

    private void BeginCoded()
    {
        if (HasTiers)
        {
            BeginCooling();
            return;
        }

        PartitionEntry? replicated = world.Layout.PartitionLayout.Partitions.FirstOrDefault(p => p.Coding is null);
        if (replicated is null || _random.Next(4) == 0)
        {
            AddSuccessors(world.MachineOf(world.Nodes[_random.Next(world.Nodes.Count)]));
            return;
        }

        ClusterLayoutResult request =
            ConversionPlanner.Request(world.Layout, [new PartitionId(replicated.Id)], world.Shape.Code!.Value);
        Take(request, $"convert partition {replicated.Id}");
        Conversions++;
    }

    private void AddSuccessors(SimNode[] old)
    {
        DatacenterLayout center = world.Layout.HardwareLayout.Datacenters[0];
        DataNodeLayout[] machine = ClusterShape.MachineOf(center.Name, _nextNode, old.Length);
        _nextNode += old.Length;
        foreach (DataNodeLayout node in machine)
        {
            Take(ClusterPlanner.AddNode(world.Layout, center.Name, node, null), $"add {node.Hostname}");
            world.Watch(world.Add(center, node).StartAsync(), $"the first start of {node.Hostname}");
        }

        _wanted = (old, [.. machine.Select(node => new DataNodeId(node.Hostname, node.Port))]);
    }

    private void AdvanceCoded()
    {
        ClusterCondition condition = Survey();
        if (_wanted is { } wanted)
        {
            RequestReplacement(wanted.Old, wanted.New, condition);
            return;
        }

        LayoutStep step = world.Options.Planner?.Invoke(world.Layout, condition)
            ?? LayoutPlanner.Next(world.Layout, condition, []);
        if (HasTiers)
        {
            Observe(step, condition);
        }

        // A set calls a move blocked whose only target is silent. If that lasts, the cluster never becomes level.
        ClusterModel.Demand(HasTiers || !step.IsBlocked, $"the layout is blocked: {step.Text}");
        _waitsFor = step.Text;
        if (step.Layout is null)
        {
            return;
        }

        IReadOnlyList<string> faults = LayoutChangeRules.Check(world.Layout, step.Layout);
        Take(new ClusterLayoutResult(faults.Count == 0 ? step.Layout : null, faults), step.Text);
        foreach (SimNode gone in world.Nodes.Where(node => world.Layout.HardwareLayout.Datacenters[0].DataNodes
            .All(listed => listed.Hostname != node.Id.Host)).ToList())
        {
            world.Retire(gone);
        }
    }

    /// <summary>The operator tries again while it is refused, and never declares a machine lost that is not.</summary>
    private void RequestReplacement(SimNode[] old, DataNodeId[] successors, ClusterCondition condition)
    {
        if (old.Any(node => !node.IsRetired && condition.Find(node.Id) is null))
        {
            return;
        }

        ClusterLayoutResult request =
            ReplacementPlanner.Request(world.Layout, [.. old.Select(node => node.Id)], successors, condition);
        _waitsFor = $"refuses a replacement: {string.Join("; ", request.Faults)}";
        if (request.Layout is not null)
        {
            _wanted = null;
            Take(request, $"replace machine {old[0].MachineId}");
        }
    }

    private ClusterCondition Survey() =>
        new(world.Nodes.Where(node => node is { Node: not null, Site.IsPaused: false }).Select(ConditionOf));

    private NodeCondition ConditionOf(SimNode node) => new(
        node.Id.ToString(),
        node.Node!.View.Layout.Version,
        [
            .. node.Node.Replicas.Select(replica => new ReplicaCondition(
                replica.Partition.Value,
                replica is { State: ReplicaState.Standby or ReplicaState.Leader, IsInSync: true },
                replica is { State: ReplicaState.Inactive, IsDrained: true },
                replica.IsSealed,
                replica.UsedBytes)
            {
                CatchingUp = replica.State == ReplicaState.Bootstrap,
                LastLsn = replica.LastLsn,
                Empty = replica.IsEmpty,
                SegmentBytes = replica.SegmentBytes,
            }),
        ])
    {
        FreeBytes = HasTiers ? FreeBytesOf(node) : ClusterShape.ReplicaBytes,
    };
}
