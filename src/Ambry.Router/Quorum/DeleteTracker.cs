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
    private readonly List<(DataCenterId Id, QuorumTracker Tracker)> _dataCenters = new(1);
    private readonly QuorumTracker _all;

    /// <param name="asked">The replicas of <paramref name="partition"/> that the request goes to.</param>
    public DeleteTracker(Partition partition, IReadOnlyList<Replica> asked, int successTarget)
    {
        _all = new QuorumTracker(asked.Count, successTarget, ReplicaOperation.Delete);
        for (int i = 0; i < partition.Replicas.Count; i++)
        {
            DataCenterId id = partition.Replicas[i].DataCenter;
            if (Find(id) is null)
            {
                int target = (CountIn(id, partition.Replicas) + 1) / 2;
                _dataCenters.Add((id, new QuorumTracker(CountIn(id, asked), target, ReplicaOperation.Delete)));
            }
        }
    }

    public bool Reached => _all.Reached && _dataCenters.Exists(static one => one.Tracker.Reached);

    public bool IsDecided => Reached
        || (_all.IsDecided && !_all.Reached)
        || _dataCenters.TrueForAll(static one => one.Tracker.IsDecided && !one.Tracker.Reached);

    public bool AllAnswered => _all.AllAnswered;

    /// <summary>Whether every replica either succeeded or lacks the blob, so the outcome is fully known.</summary>
    public bool AllKnown => _all.AllKnown;

    public int Successes => _all.Successes;

    /// <summary>The combined error of all failures.</summary>
    public RouterError Failure => _all.Failure;

    public void Report(Replica replica, PeerError error)
    {
        _all.Report(error);
        Find(replica.DataCenter)!.Report(error);
    }

    private static int CountIn(DataCenterId dataCenter, IReadOnlyList<Replica> replicas)
    {
        int count = 0;
        for (int i = 0; i < replicas.Count; i++)
        {
            count += replicas[i].DataCenter == dataCenter ? 1 : 0;
        }

        return count;
    }

    private QuorumTracker? Find(DataCenterId dataCenter)
    {
        foreach (var (id, tracker) in _dataCenters)
        {
            if (id == dataCenter)
            {
                return tracker;
            }
        }

        return null;
    }
}
