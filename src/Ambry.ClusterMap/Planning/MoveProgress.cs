using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// The one rule that finishes moves, for the servers and for `ambryctl`. Once a new replica is in sync, the old one is
/// marked as leaving. Once that reports itself drained, it is removed. Pure.
/// </summary>
public sealed class MoveProgress
{
    private readonly ClusterLayout _layout;
    private readonly ClusterCondition _condition;

    /// <param name="reported">A node that does not have this map yet counts as silent.</param>
    /// <param name="lost">The nodes that are lost for good, and so cannot drain.</param>
    public MoveProgress(
        ClusterLayout layout, IEnumerable<ReplicaMove> moves, ClusterCondition reported, IEnumerable<DataNodeId> lost)
    {
        (_layout, _condition) = (layout, reported.Following(layout));
        HashSet<DataNodeId> gone = [.. lost];
        HashSet<(uint, DataNodeId)> leaving = [.. layout.PartitionLayout.Partitions.SelectMany(p => p.Replicas
            .Where(r => r.ReplicaState == ReplicaState.Inactive).Select(r => (p.Id, ClusterPlanner.NodeOf(r))))];
        Stages = moves.ToLookup(move =>
            _condition.Find(move.To, move.Partition.Value) is not { InSync: true } ? MoveStage.CatchingUp
            : gone.Contains(move.From) ? MoveStage.Drained
            : !leaving.Contains((move.Partition.Value, move.From)) ? MoveStage.InSync
            : _condition.Find(move.From, move.Partition.Value) is { Drained: true } ? MoveStage.Drained
            : MoveStage.Draining);
    }

    public ILookup<MoveStage, ReplicaMove> Stages { get; }

    /// <summary>Returns the next change of the map; null while all moves wait.</summary>
    public ClusterLayoutResult? Advance() =>
        Stages.Contains(MoveStage.Drained) ? ReplicaMoves.Finish(_layout, [.. Stages[MoveStage.Drained]])
        : Stages.Contains(MoveStage.InSync) ? ReplicaMoves.MarkLeaving(_layout, [.. Stages[MoveStage.InSync]])
        : null;

    /// <summary>The same with its description, or else the reason to wait.</summary>
    public LayoutStep Next()
    {
        string change = Stages.Contains(MoveStage.Drained)
            ? $"finished {Stages[MoveStage.Drained].Count()} moves"
            : $"began to drain {Stages[MoveStage.InSync].Count()} replicas";
        return Advance() is { } result ? LayoutStep.Of(result, change) : LayoutStep.FirstOf([
            .. Stages[MoveStage.CatchingUp].Select(move => WaitFor(move.To, move.Partition.Value, "in sync")),
            .. Stages[MoveStage.Draining].Select(move => WaitFor(move.From, move.Partition.Value, "drained")),
        ]);

        LayoutStep WaitFor(DataNodeId node, uint id, string state) => _condition.WaitFor(node, id, state).About(id);
    }
}

public enum MoveStage
{
    CatchingUp,
    InSync,
    Draining,
    Drained,
}
