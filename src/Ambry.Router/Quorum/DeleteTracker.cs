using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Succeeds when the target number of replicas have deleted the blob, including enough in one data centre to intersect
/// every majority there. Undeletes use such majorities; a later delete that missed them would affect only an earlier
/// life version and be overridden. Majorities count all replicas, not only those asked. Pure.
/// </summary>
internal sealed class DeleteTracker : IAnswerTracker
{
    private readonly Dictionary<DataCenterId, QuorumTracker> _byDataCenter;
    private readonly QuorumTracker _all;

    /// <param name="asked">The replicas of <paramref name="partition"/> that the request goes to.</param>
    public DeleteTracker(Partition partition, IReadOnlyCollection<Replica> asked, int successTarget)
    {
        _all = new QuorumTracker(asked.Count, successTarget, ReplicaOperation.Delete);
        _byDataCenter = partition.Replicas.GroupBy(r => r.DataCenter).ToDictionary(
            g => g.Key,
            g => new QuorumTracker(
                asked.Count(r => r.DataCenter == g.Key), (g.Count() + 1) / 2, ReplicaOperation.Delete));
    }

    public bool Reached => _all.Reached && _byDataCenter.Values.Any(t => t.Reached);

    public bool IsDecided => Reached
        || (_all.IsDecided && !_all.Reached)
        || _byDataCenter.Values.All(t => t.IsDecided && !t.Reached);

    public bool AllAnswered => _all.AllAnswered;

    /// <summary>Whether every replica either succeeded or lacks the blob, so the outcome is fully known.</summary>
    public bool AllKnown => _all.AllKnown;

    public int Successes => _all.Successes;

    /// <summary>The combined error of all failures.</summary>
    public RouterError Failure => _all.Failure;

    public void Report(Replica replica, PeerError error)
    {
        _all.Report(error);
        _byDataCenter[replica.DataCenter].Report(error);
    }
}
