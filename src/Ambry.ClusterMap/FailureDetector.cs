using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>
/// Passively detects failed nodes, disks and replicas from request results. Enough consecutive failures mark a resource
/// down for a back-off. One probe then passes: success clears the state, and failure doubles the back-off. The replicas
/// of a silent machine are down too, and get no probe. Thread safe; keeps a small state for each resource that has
/// failed since its last success.
/// </summary>
public sealed class FailureDetector(FailureDetectorOptions options, TimeProvider time, MachineLiveness? machines = null)
{
    private readonly ConcurrentDictionary<Resource, ResourceState> _states = new();
    private int _changes;

    // At least the number of states. The dictionary's IsEmpty takes one lock per processor when it is empty.
    private int _statesMax;

    /// <summary>
    /// Changes whenever a resource goes down, recovers, or hands out its probe. The result of
    /// <see cref="Look(Replica)"/> changes only then or when a back-off ends.
    /// </summary>
    public int Changes => Volatile.Read(ref _changes) + (machines?.Changes ?? 0);

    private bool AreAllUp => Volatile.Read(ref _statesMax) == 0;

    /// <summary>
    /// Returns a replica's health. One caller per back-off gets <see cref="ReplicaHealth.Probe"/> and should send a
    /// request and report its result.
    /// </summary>
    public ReplicaHealth Check(Replica replica)
    {
        ReplicaHealth health = Look(replica);
        return health == ReplicaHealth.Probe && !TryTakeProbe(replica, time.GetTimestamp())
            ? ReplicaHealth.Down
            : health;
    }

    /// <summary>Returns a replica's health without taking the probe.</summary>
    public ReplicaHealth Look(Replica replica) =>
        machines?.IsSilent(replica.Node) == true ? ReplicaHealth.Down : LookAtOwnFailures(replica);

    /// <summary>The same without the machine's silence, for a request that leaves out all that are down.</summary>
    public ReplicaHealth LookAtOwnFailures(Replica replica) =>
        AreAllUp ? ReplicaHealth.Up : Look(replica, time.GetTimestamp());

    /// <summary>Whether a replica is up. Does not take the probe.</summary>
    public bool IsUp(Replica replica) => Look(replica) == ReplicaHealth.Up;

    /// <summary>Records the result of a request to a replica.</summary>
    public void Report(Replica replica, PeerError error)
    {
        switch (error)
        {
            case PeerError.Unreachable:
                Fail(Resource.NodeOf(replica), options.NodeFailures);
                break;
            case PeerError.DiskUnavailable:
                Clear(Resource.NodeOf(replica));
                Fail(Resource.DiskOf(replica), options.DiskFailures);
                break;
            case PeerError.ReplicaUnavailable:
                Clear(Resource.NodeOf(replica));
                Fail(Resource.ReplicaOf(replica), options.ReplicaFailures);
                break;
            case PeerError.None or PeerError.NotFound or PeerError.Deleted or PeerError.Expired
                or PeerError.AlreadyExists or PeerError.AlreadyUpdated or PeerError.NotDeleted or PeerError.NotLevel
                or PeerError.TtlUpdateRefused or PeerError.UndeleteRefused or PeerError.LifeVersionConflict:
                Clear(Resource.NodeOf(replica));
                Clear(Resource.DiskOf(replica));
                Clear(Resource.ReplicaOf(replica));
                break;
            case PeerError.Busy:
                // May come from the node or from this process's full queue, so it proves neither health nor failure.
                break;
            default:
                // A refusal or corruption shows that the node is alive, but not the state of the disk or replica.
                Clear(Resource.NodeOf(replica));
                break;
        }
    }

    private ReplicaHealth Look(Replica replica, long now)
    {
        ReplicaHealth node = Look(Resource.NodeOf(replica), now);
        ReplicaHealth disk = Look(Resource.DiskOf(replica), now);
        ReplicaHealth own = Look(Resource.ReplicaOf(replica), now);
        return (ReplicaHealth)Math.Max((int)node, Math.Max((int)disk, (int)own));
    }

    private ReplicaHealth Look(Resource resource, long now) =>
        _states.TryGetValue(resource, out ResourceState? state) ? state.Look(now) : ReplicaHealth.Up;

    private bool TryTakeProbe(Replica replica, long now)
    {
        long until = now + ToTicks(options.ProbeTimeout);
        bool taken = true;
        foreach (Resource resource in
            (ReadOnlySpan<Resource>)[Resource.NodeOf(replica), Resource.DiskOf(replica), Resource.ReplicaOf(replica)])
        {
            if (_states.TryGetValue(resource, out ResourceState? state))
            {
                taken &= state.TryTakeProbe(now, until);
            }
        }

        Interlocked.Increment(ref _changes);
        return taken;
    }

    private void Fail(Resource resource, int threshold)
    {
        var added = new ResourceState();
        Interlocked.Increment(ref _statesMax);
        ResourceState state = _states.GetOrAdd(resource, added);
        if (state != added)
        {
            Interlocked.Decrement(ref _statesMax);
        }

        if (state.Fail(threshold, time.GetTimestamp(), ToTicks(options.BackoffFirst), ToTicks(options.BackoffMax)))
        {
            Interlocked.Increment(ref _changes);
        }
    }

    private void Clear(Resource resource)
    {
        if (!AreAllUp && _states.TryRemove(resource, out _))
        {
            Interlocked.Decrement(ref _statesMax);
            Interlocked.Increment(ref _changes);
        }
    }

    private long ToTicks(TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);

    /// <summary>A node, one of its disks, or one of its replicas.</summary>
    private readonly record struct Resource(DataNodeId Node, string? MountPath, PartitionId? Partition)
    {
        public static Resource NodeOf(Replica replica) => new(replica.Node, null, null);

        public static Resource DiskOf(Replica replica) => new(replica.Node, replica.MountPath, null);

        public static Resource ReplicaOf(Replica replica) => new(replica.Node, null, replica.Partition);
    }

    /// <summary>The consecutive failures of one resource; guarded by its own lock.</summary>
    private sealed class ResourceState
    {
        private readonly Lock _gate = new();
        private int _failures;
        private bool _down;
        private bool _probing;
        private long _downUntil;
        private long _backoff;

        public ReplicaHealth Look(long now)
        {
            lock (_gate)
            {
                return !_down ? ReplicaHealth.Up : now < _downUntil ? ReplicaHealth.Down : ReplicaHealth.Probe;
            }
        }

        /// <summary>Returns false if another caller has taken the probe meanwhile.</summary>
        public bool TryTakeProbe(long now, long until)
        {
            lock (_gate)
            {
                if (_down && now < _downUntil)
                {
                    return false;
                }

                _downUntil = until;
                _probing = true;
                return true;
            }
        }

        /// <summary>Returns true if the resource went down or its back-off was extended.</summary>
        public bool Fail(int threshold, long now, long first, long max)
        {
            lock (_gate)
            {
                // The count is kept while down, so the probe's failure alone is enough to stay down.
                _failures = Math.Min(_failures + 1, threshold);
                if (_failures < threshold)
                {
                    return false;
                }

                // Requests sent before the resource was marked down count as one failure, even if they time out one
                // after another. Only the probe doubles the back-off.
                if (_down && now < _downUntil && !_probing)
                {
                    return false;
                }

                _backoff = _down ? Math.Min(_backoff * 2, max) : first;
                _down = true;
                _probing = false;
                _downUntil = now + _backoff;
                return true;
            }
        }
    }
}

/// <summary>A replica's health according to the detector, ordered from good to bad.</summary>
public enum ReplicaHealth
{
    /// <summary>Not marked down.</summary>
    Up,

    /// <summary>The back-off has ended, and this caller may send a probe.</summary>
    Probe,

    /// <summary>Failed lately, and its back-off is not over.</summary>
    Down,
}
