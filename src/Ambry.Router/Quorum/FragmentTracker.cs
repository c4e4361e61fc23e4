using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>Adds a coded partition's <see cref="FragmentQuorum"/> to another tracker's rule. Pure.</summary>
internal sealed class FragmentTracker : IAnswerTracker
{
    private readonly IAnswerTracker _inner;
    private readonly FragmentQuorum _quorum;
    private readonly ReplicaOperation _operation;
    private readonly List<DataNodeId> _stored = [];

    // The replicas that were asked and have not failed.
    private readonly List<DataNodeId> _possible;

    private FragmentTracker(
        IAnswerTracker inner, FragmentQuorum quorum, IReadOnlyList<Replica> asked, ReplicaOperation operation)
    {
        _inner = inner;
        _quorum = quorum;
        _operation = operation;
        _possible = [.. asked.Select(replica => replica.Node)];
    }

    /// <summary>Stored, because the caller reads it without the lock while stragglers still report.</summary>
    public bool Reached { get; private set; }

    public bool IsDecided => Reached || (_inner.IsDecided && !_inner.Reached) || !IsMetBy(_possible);

    public bool AllAnswered => _inner.AllAnswered;

    /// <summary>Returns <paramref name="inner"/> itself for a partition that serves whole blobs.</summary>
    public static IAnswerTracker Around(
        IAnswerTracker inner, Partition partition, IReadOnlyList<Replica> asked, ReplicaOperation operation) =>
        partition.ServesFragments ? new FragmentTracker(inner, partition.FragmentQuorum!, asked, operation) : inner;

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

    private bool IsMetBy(List<DataNodeId> nodes) =>
        nodes.Count > _quorum.Code.Data && _quorum.IsMetBy(replica => nodes.Contains(replica.Node));
}
