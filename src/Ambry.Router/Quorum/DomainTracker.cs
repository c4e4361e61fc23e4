using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Adds a partition's failure domains to another tracker's rule: its <see cref="FragmentQuorum"/>, or
/// <see cref="Partition.NeedsTwoMachines"/>. Pure.
/// </summary>
internal sealed class DomainTracker : IAnswerTracker
{
    private readonly IAnswerTracker _inner;
    private readonly Partition _partition;
    private readonly ReplicaOperation _operation;
    private readonly List<DataNodeId> _stored = [];

    // The replicas that were asked and have not failed.
    private readonly List<DataNodeId> _possible;

    private DomainTracker(
        IAnswerTracker inner, Partition partition, IReadOnlyList<Replica> asked, ReplicaOperation operation)
    {
        _inner = inner;
        _partition = partition;
        _operation = operation;
        _possible = [.. asked.Select(replica => replica.Node)];
    }

    /// <summary>Stored, because the caller reads it without the lock while stragglers still report.</summary>
    public bool Reached { get; private set; }

    public bool IsDecided => Reached || (_inner.IsDecided && !_inner.Reached) || !IsMetBy(_possible);

    public bool AllAnswered => _inner.AllAnswered;

    /// <summary>Returns <paramref name="inner"/> itself for a partition whose replicas only need counting.</summary>
    public static IAnswerTracker Around(
        IAnswerTracker inner, Partition partition, IReadOnlyList<Replica> asked, ReplicaOperation operation) =>
        partition.ServesFragments || partition.NeedsTwoMachines
            ? new DomainTracker(inner, partition, asked, operation)
            : inner;

    public void Report(Replica replica, PeerError error)
    {
        _inner.Report(replica, error);
        if (QuorumTracker.IsSuccess(_operation, error))
        {
            _stored.Add(replica.Node);
            Reached = _inner.Reached && IsMetBy(_stored);
        }
        else
        {
            _possible.Remove(replica.Node);
        }
    }

    private bool IsMetBy(List<DataNodeId> nodes) => _partition.FragmentQuorum is { } quorum
        ? nodes.Count > quorum.Code.Data && quorum.IsMetBy(replica => nodes.Contains(replica.Node))
        : _partition.IsSpreadBy(replica => nodes.Contains(replica.Node));
}
