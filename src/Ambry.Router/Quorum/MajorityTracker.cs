using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Succeeds on a majority of the replicas in every data centre. It counts all replicas, not only those asked, so that
/// any later majority intersects it. Pure.
/// </summary>
internal sealed class MajorityTracker : IAnswerTracker
{
    private readonly Dictionary<DataCenterId, QuorumTracker> _byDataCenter;
    private readonly int _replicas;

    /// <param name="asked">The replicas of <paramref name="partition"/> that the request goes to.</param>
    public MajorityTracker(Partition partition, IReadOnlyCollection<Replica> asked, ReplicaOperation operation)
    {
        _replicas = partition.Replicas.Count;
        _byDataCenter = partition.Replicas.GroupBy(r => r.DataCenter).ToDictionary(
            g => g.Key,
            g => new QuorumTracker(asked.Count(r => r.DataCenter == g.Key), (g.Count() / 2) + 1, operation));
    }

    public bool Reached => _byDataCenter.Values.All(t => t.Reached);

    /// <summary>Can be true before any request is sent, if too few replicas are eligible.</summary>
    public bool IsOutOfReach => _byDataCenter.Values.Any(t => t.IsDecided && !t.Reached);

    public bool IsDecided => Reached || IsOutOfReach;

    public bool AllAnswered => _byDataCenter.Values.All(t => t.AllAnswered);

    public int Successes => _byDataCenter.Values.Sum(t => t.Successes);

    public int Changes => _byDataCenter.Values.Sum(t => t.Changes);

    /// <summary>Whether the blob is live on a majority in every data centre.</summary>
    public bool MostAreLive => _byDataCenter.Values.All(t => t.MostAreLive);

    /// <summary>Whether every replica was asked and none has a delete in effect.</summary>
    public bool NoReplicaIsDeleted => _byDataCenter.Values.Sum(t => t.Successes + t.NotDeleteds) == _replicas;

    /// <summary>The combined error of all data centres.</summary>
    public RouterError Failure => _byDataCenter.Values.Aggregate(
        RouterError.None, (error, tracker) => RouterErrorMap.Combine(error, tracker.Failure));

    public void Report(Replica replica, PeerError error) => _byDataCenter[replica.DataCenter].Report(error);
}
