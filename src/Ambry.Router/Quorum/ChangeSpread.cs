using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Sends one delete, TTL update or undelete, and confirms that it outlives the loss of any failure domain that its blob
/// outlives. A quorum does not ensure that: during a conversion it may be one full replica, and during a move two
/// replicas of one machine. <c>_gate</c> guards the responses.
/// </summary>
/// <param name="partition">With its replicas of both kinds.</param>
internal sealed class ChangeSpread(
    RouterServices services,
    Partition partition,
    ReplicaOperation operation,
    Func<Replica, CancellationToken, ValueTask<PeerError>> send)
{
    /// <summary>Copies in fewer domains could take no change while one domain is down.</summary>
    private const int DomainsMin = 3;

    private static readonly FailureDomain[] Levels = Enum.GetValues<FailureDomain>();

    private readonly Lock _gate = new();
    private readonly Dictionary<DataNodeId, PeerError> _responses = [];
    private TaskCompletionSource<bool>? _verdict;
    private int _sent;

    // A serving replica in the requested state. It outlives every domain but its own, so only those are checked.
    private Replica? _anchor;

    public FanOut Start(IReadOnlyList<Replica> replicas, IAnswerTracker quorum)
    {
        _sent = replicas.Count;
        return FanOut.Start(services, replicas, partition.OnlyCopy is null ? new Recorder(this, quorum) : quorum, send);
    }

    /// <summary>
    /// Called once, after the serving replicas have accepted the change. Only then may the fragments of a conversion
    /// get it, because replication would spread it even if the full replicas had refused it.
    /// </summary>
    public async ValueTask<bool> ConfirmAsync()
    {
        // An undelete of fragments has their write quorum, and a target of 1 asks for no redundancy.
        if (partition.OnlyCopy is not null || (operation == ReplicaOperation.Undelete
            ? partition.ServesFragments
            : services.Options.DeleteSuccessTarget == 1))
        {
            return true;
        }

        IReadOnlyList<Replica> fragments = partition is { IsConverting: true, ServesFragments: false }
            ? ReplicaSelector.ForChange(partition.Select(fragments: true), operation)
            : [];
        lock (_gate)
        {
            _sent += fragments.Count;
            if (DecideLocked() is { } isSafe)
            {
                return isSafe;
            }

            _verdict = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        if (fragments.Count > 0)
        {
            var all = new QuorumTracker(fragments.Count, fragments.Count, operation);
            FanOut.Start(services, fragments, new Recorder(this, all), send);
        }

        return await _verdict.Task;
    }

    private static bool ShareDomain(Replica one, Replica other, FailureDomain level) => level == FailureDomain.Node
        ? one.Node == other.Node
        : one.DataCenter == other.DataCenter && one.NameIn(level) == other.NameIn(level);

    private void Record(Replica replica, PeerError error)
    {
        lock (_gate)
        {
            _responses[replica.Node] = error;
            if (_verdict is null && (HasChanged(replica) || (_anchor is null && IsLive(replica))))
            {
                _anchor = replica;
            }

            if (_verdict is { Task.IsCompleted: false } && DecideLocked() is { } isSafe)
            {
                _verdict.SetResult(isSafe);
            }
        }
    }

    private bool? DecideLocked() =>
        Array.TrueForAll(Levels, OutlivesLocked) ? true : _responses.Count == _sent ? false : null;

    private bool OutlivesLocked(FailureDomain level)
    {
        Invariant.Check(_anchor is not null);
        bool hasOutside = false;
        for (int i = 0; i < partition.Replicas.Count; i++)
        {
            Replica other = partition.Replicas[i];
            if (!ShareDomain(_anchor, other, level))
            {
                hasOutside = true;
                if (HasChanged(other) && (other.Fragment is null || operation != ReplicaOperation.Undelete))
                {
                    return true;
                }
            }
        }

        return !hasOutside || IsSafeWithout(_anchor, level);
    }

    /// <summary>Whether the other domains do not protect the blob either, or have all that an undelete needs.</summary>
    private bool IsSafeWithout(Replica lost, FailureDomain level)
    {
        Replica[] left = [.. partition.Replicas.Where(other => !ShareDomain(lost, other, level))];
        Replica[] active = Array.FindAll(left, other => ReplicaEligibility.Allows(other.State, operation));
        if (!IsPlacedAcross(lost.DataCenter, level) || !Restore(active) || !Restore(left.Where(MayKeepOldState)))
        {
            return true;
        }

        // A live replica may only have missed the delete, which another one would then bring back.
        return operation == ReplicaOperation.Undelete && Restore(active.Where(IsLive))
            && (!HasChanged(lost) || active.Any(HasChanged) || active.All(IsLive));
    }

    private bool IsPlacedAcross(DataCenterId dataCenter, FailureDomain level)
    {
        Replica[] near = [.. partition.Replicas.Where(replica => replica.DataCenter == dataCenter)];
        return partition.Coding is not null || near.DistinctBy(replica => replica.NameIn(level)).Count()
            >= Math.Min(DomainsMin, near.Count(replica => !replica.IsMoveTarget));
    }

    private bool Restore(IEnumerable<Replica> replicas)
    {
        HashSet<FragmentId?> held = [.. replicas.Select(replica => replica.Fragment)];
        return held.Contains(null) || held.Count >= partition.Coding?.Data;
    }

    /// <summary>
    /// False for a replica that does not protect the blob yet, like the new fragments of a grown single store. For an
    /// undelete, a missing blob is the old state.
    /// </summary>
    private bool MayKeepOldState(Replica replica) => ResponseOf(replica) switch
    {
        PeerError.NotLevel => false,
        PeerError.NotFound => operation == ReplicaOperation.Undelete,
        PeerError.PartitionUnknown => replica.Fragment is null || partition.ServesFragments,
        _ => ReplicaEligibility.Allows(replica.State, ReplicaOperation.Get),
    };

    private bool HasChanged(Replica replica) => QuorumTracker.IsSuccess(operation, ResponseOf(replica));

    private bool IsLive(Replica replica) => ResponseOf(replica) is PeerError.None or PeerError.NotDeleted;

    private PeerError ResponseOf(Replica replica) => _responses.GetValueOrDefault(replica.Node, PeerError.Unreachable);

    private sealed class Recorder(ChangeSpread spread, IAnswerTracker inner) : IAnswerTracker
    {
        public bool Reached => inner.Reached;

        public bool IsDecided => inner.IsDecided;

        public bool AllAnswered => inner.AllAnswered;

        public void Report(Replica replica, PeerError error)
        {
            spread.Record(replica, error);
            inner.Report(replica, error);
        }
    }
}
