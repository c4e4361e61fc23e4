using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Chooses a read's next replica and derives the result from the responses. No I/O; any number of requests may be in
/// flight. Not thread safe.
/// </summary>
internal sealed class OperationTracker
{
    private readonly IReadOnlyList<Replica> _pool;
    private readonly DataCenterId? _votingDataCenter;
    private readonly int _absencesNeeded;
    private readonly bool _includeDeleted;
    private int _next;
    private int _absences;
    private bool _gone;
    private bool _corrupt;
    private RouterError _failure;

    /// <param name="pool">The replicas to ask, in order.</param>
    /// <param name="origin">The data centre whose replicas vote "not found". If the partition no longer has any there,
    /// all replicas must vote.</param>
    public OperationTracker(
        IReadOnlyList<Replica> pool,
        Partition partition,
        DataCenterId origin,
        int putSuccessTarget,
        bool includeDeleted)
    {
        _pool = pool;
        _includeDeleted = includeDeleted;
        int originReplicas = 0;
        foreach (Replica replica in partition.Replicas)
        {
            originReplicas += replica.DataCenter == origin ? 1 : 0;
        }

        if (originReplicas > 0)
        {
            // An acknowledged put is on w of the origin's n replicas, so n - w + 1 of them cannot all lack it.
            _votingDataCenter = origin;
            _absencesNeeded = originReplicas - Math.Min(putSuccessTarget, originReplicas) + 1;
        }
        else
        {
            _absencesNeeded = partition.Replicas.Count;
        }
    }

    /// <summary>
    /// Whether the result is final: the blob is deleted, or so many replicas lack it that it was never acknowledged.
    /// Further requests would only risk waiting for a hung node.
    /// </summary>
    public bool IsFinal => (_gone && !_includeDeleted) || _absences >= _absencesNeeded;

    /// <summary>Whether <see cref="TryNext"/> would return a replica.</summary>
    public bool HasNext => _next < _pool.Count && !IsFinal;

    /// <summary>
    /// Whether enough replicas voted "not found" and none reported the blob deleted, expired or corrupt.
    /// </summary>
    public bool IsAbsent => !_gone && !_corrupt && _absences >= _absencesNeeded;

    /// <summary>Whether a replica refused for overload, so that the same read may succeed later.</summary>
    public bool WasBusy { get; private set; }

    /// <summary>The result once no replica is left to ask and none succeeded.</summary>
    public RouterError Result
    {
        get
        {
            if (_gone)
            {
                return RouterError.NotFound;
            }

            if (_corrupt)
            {
                return _failure == RouterError.None ? RouterError.Corrupt : _failure;
            }

            if (_absences >= _absencesNeeded)
            {
                return RouterError.NotFound;
            }

            return _failure == RouterError.None ? RouterError.Unavailable : _failure;
        }
    }

    /// <summary>Gets the next replica to ask. Returns false if all were asked or the result is final.</summary>
    public bool TryNext(out Replica replica)
    {
        if (HasNext)
        {
            replica = _pool[_next++];
            return true;
        }

        replica = null!;
        return false;
    }

    /// <summary>Records a failure response.</summary>
    public void Report(Replica replica, PeerError error)
    {
        switch (error)
        {
            case PeerError.Deleted or PeerError.Expired:
                _gone = true;
                break;
            case PeerError.NotFound:
                bool counts = ReplicaEligibility.MayVoteNotFound(replica.State)
                    && (_votingDataCenter is null || replica.DataCenter == _votingDataCenter);
                _absences += counts ? 1 : 0;
                break;
            case PeerError.Corrupt:
                _corrupt = true;
                break;
            default:
                WasBusy |= error == PeerError.Busy;
                _failure = RouterErrorMap.Combine(_failure, RouterErrorMap.Of(error));
                break;
        }
    }
}
