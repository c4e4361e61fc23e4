using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Sends one round of a delete or undelete, and compares the replicas' life versions. A replica that has missed an
/// undelete changes an earlier life version, which does not protect the change. A replica defers a request that names
/// too early a version; see ADR 192. <c>_gate</c> guards the responses.
/// </summary>
internal sealed class LifeChange
{
    /// <summary>A round after the second only follows a concurrent change, or one that has failed.</summary>
    private const int RoundsMax = 4;

    private readonly Lock _gate = new();
    private readonly RouterServices _services;
    private readonly LifeChangeRequest _request;
    private readonly int _round;
    private readonly bool _followsQuorum;

    // The nodes that have undeleted the blob without life versions, and so call it not deleted in later rounds.
    private readonly ConcurrentDictionary<DataNodeId, bool>? _undeleted;
    private ushort _lifeMin = ushort.MaxValue;
    private ushort _lifeMax;
    private bool _wasDeferred;
    private bool _wasDeleted;

    public LifeChange(RouterServices services, LifeChangeRequest request)
    {
        (_services, _request, _round) = (services, request with { IsConditional = true }, 1);
        _undeleted = request.IsUndelete ? [] : null;
    }

    private LifeChange(LifeChange before, ushort life, bool followsQuorum)
    {
        (_services, _round, _undeleted) = (before._services, before._round + 1, before._undeleted);
        (_followsQuorum, _wasDeleted) = (followsQuorum, before.WasDeleted);
        _request = before._request with { LifeVersionMin = life };
    }

    public BlobId Id => _request.Id;

    /// <summary>Whether the change must fail instead of running this round.</summary>
    public bool IsOneTooMany => _round > RoundsMax;

    /// <summary>Whether a replica has left the change to the next round.</summary>
    public bool WasDeferred => Volatile.Read(ref _wasDeferred);

    /// <summary>Whether a replica had a tombstone before this change.</summary>
    public bool WasDeleted => Volatile.Read(ref _wasDeleted);

    /// <summary>The life version that this round names.</summary>
    public ushort LifeVersion => _request.LifeVersionMin;

    /// <summary>A replica that defers the change counts for this round, which then has a next one.</summary>
    public ValueTask<PeerError> SendAsync(Replica replica, CancellationToken token) =>
        _services.PendingChanges.TrackAsync(Id, replica, AskAsync(replica, token));

    /// <summary>
    /// The round that raises all replicas to the latest life version; null if the change is complete. The
    /// first quorum compares the versions, because it includes a replica of every acknowledged undelete.
    /// </summary>
    /// <param name="hadQuorum">False only for a round that <see cref="WasDeferred"/>.</param>
    public LifeChange? FindNextRound(bool hadQuorum = true)
    {
        lock (_gate)
        {
            return _wasDeferred || (!_followsQuorum && _lifeMin < _lifeMax) ? new(this, _lifeMax, hadQuorum) : null;
        }
    }

    private async ValueTask<PeerError> AskAsync(Replica replica, CancellationToken token)
    {
        LifeChangeResponse response = await _services.Peers.ChangeLifeAsync(replica.Node, _request, token);
        if (response.LifeVersion is not { } life)
        {
            return RecordPlain(replica.Node, response.Error);
        }

        // A replica that is not in sync never counts, and names its life version only if it defers.
        bool counts = response.Error != PeerError.NotLevel;
        bool defers = !counts || _request.IsDeferredBy(response.Error);
        ushort after = defers && _request.IsUndelete ? (ushort)(life + 1) : life;
        lock (_gate)
        {
            (_lifeMin, _lifeMax) = (Math.Min(_lifeMin, after), Math.Max(_lifeMax, after));
            _wasDeferred |= defers;
            _wasDeleted |= _round == 1 && response.Error == PeerError.Deleted;
        }

        return counts && defers ? PeerError.None : response.Error;
    }

    private PeerError RecordPlain(DataNodeId node, PeerError error)
    {
        if (error == PeerError.None)
        {
            _undeleted?[node] = true;
        }

        return error == PeerError.NotDeleted && _round > 1 && _undeleted?.ContainsKey(node) == true
            ? PeerError.None
            : error;
    }
}
