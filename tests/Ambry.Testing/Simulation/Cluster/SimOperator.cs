using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <summary>
/// Changes the cluster map while everything else goes on, by the product's planner: adds a node, moves replicas to it,
/// makes partitions, empties a node and takes it away. Brings each change to its end by what the nodes say of
/// themselves. For one thread only.
/// </summary>
internal sealed partial class SimOperator(ClusterWorld world)
{
    private const int MovesMax = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(700);

    private readonly Random _random = world.Random;
    private SimNode? _leaving;
    private int _nextNode = 10;
    private bool _isOver;

    public int Changes { get; private set; }

    /// <summary>What is begun and not at its end; null when there is nothing.</summary>
    public string? Unfinished => world.Options.IsCoded ? UnfinishedCoded
        : ReplicaMoves.InProgress(world.Layout) is [_, ..] ? $"a move: {NextOfMoves().Text}"
        : _leaving is { } node ? $"{node.Id} is not gone" : null;

    /// <summary>Looks now and then how far the nodes are, and takes the next step.</summary>
    public async Task RunAsync()
    {
        while (!_isOver)
        {
            await world.Time.WaitAsync(Pause);
            if (!IsPaused)
            {
                Advance();
            }

            HandOut();
        }
    }

    public void End() => _isOver = true;

    /// <summary>One change, unless one goes on.</summary>
    public void Begin()
    {
        if (Unfinished is not null)
        {
            return;
        }

        Changes++;
        if (world.Options.IsCoded)
        {
            BeginCoded();
            return;
        }

        IReadOnlyList<DatacenterLayout> centers = world.Layout.HardwareLayout.Datacenters;
        DatacenterLayout center = centers[_random.Next(centers.Count)];
        if (center.DataNodes.Count < 4 || _random.Next(2) == 0)
        {
            AddNode(center);
        }

        if (_random.Next(2) == 0)
        {
            Empty(center.DataNodes[_random.Next(center.DataNodes.Count)]);
        }
        else
        {
            AddPartition();
            BeginMoves(MovePlanner.Rebalance(world.Layout, MovesMax));
        }
    }

    private void AddNode(DatacenterLayout center)
    {
        DataNodeLayout node = ClusterShape.NodeOf(center.Name, _nextNode++);
        Take(ClusterPlanner.AddNode(world.Layout, center.Name, node, null), $"add {node.Hostname}");
        world.Watch(world.Add(center, node).StartAsync(), $"the first start of {node.Hostname}");
    }

    private void Empty(DataNodeLayout node)
    {
        _leaving = world.Find(new DataNodeId(node.Hostname, node.Port));
        BeginMoves(MovePlanner.Decommission(world.Layout, _leaving.Id));
    }

    private void AddPartition()
    {
        int replicas = Math.Min(3, world.Layout.HardwareLayout.Datacenters.Min(center => center.DataNodes.Count));
        var request = new PartitionRequest(1, replicas, ClusterShape.ReplicaBytes);
        Take(ClusterPlanner.AddPartitions(world.Layout, request), "add a partition");
    }

    private void BeginMoves(MovePlan plan)
    {
        ClusterModel.Demand(plan.Faults.Count == 0, $"no plan: {string.Join("; ", plan.Faults)}");
        if (plan.Moves.Count > 0)
        {
            Take(ReplicaMoves.Begin(world.Layout, plan.Moves), $"move {string.Join(" and ", plan.Moves)}");
        }
    }

    private void Advance()
    {
        if (world.Options.IsCoded)
        {
            AdvanceCoded();
            return;
        }

        LayoutStep step = NextOfMoves();
        ClusterModel.Demand(!step.IsBlocked, $"a move is blocked: {step.Text}");
        if (step.Layout is not null)
        {
            Take(new ClusterLayoutResult(step.Layout, []), step.Text);
        }
        else if (step == LayoutStep.None && _leaving is { } node)
        {
            _leaving = null;
            Take(ClusterPlanner.RemoveNode(world.Layout, node.Id), $"remove {node.Site.Name}");
            world.Retire(node);
        }
    }

    private LayoutStep NextOfMoves() =>
        new MoveProgress(world.Layout, ReplicaMoves.InProgress(world.Layout), Survey(), lost: []).Next();

    private void Take(ClusterLayoutResult result, string what)
    {
        ClusterModel.Demand(result.Layout is not null, $"cannot {what}: {string.Join("; ", result.Faults)}");
        world.Layout = result.Layout!;
        _isAtRest = false;
        world.Trace.Add($"map {world.Layout.Version}: {what}");
    }

    /// <summary>To one node, or to most of a set; the others ask each other.</summary>
    private void HandOut()
    {
        IEnumerable<SimNode> nodes = HasTiers
            ? [.. world.Nodes.Where(_ => _random.Next(4) > 0)]
            : [world.Nodes[_random.Next(world.Nodes.Count)]];
        foreach (SimNode node in nodes.Where(n => !n.Site.IsPaused && n.View.Layout.Version < world.Layout.Version))
        {
            var view = new ClusterView(world.Layout, node.Site.DataCenter);
            world.Watch(node.OfferAsync(view), $"{node.Site.Name}, following map {world.Layout.Version},");
        }
    }
}
