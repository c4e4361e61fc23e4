using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Sends one round of a delete or undelete, and compares the replicas' life versions. A replica that has missed an
/// undelete changes an earlier life version, which does not protect the change. One in a later life than the request
/// names defers it, because a request that arrives after its round must not undo a later change. <c>_gate</c> guards
/// the responses.
/// </summary>
internal sealed class LifeChange
{
    /// <summary>A round after the second only follows a concurrent change, or one that has failed.</summary>
    private const int RoundsMax = 4;

    private readonly Lock _gate = new();
    private readonly RouterServices _services;
    private readonly LifeChangeRequest _request;
    private readonly int _round;
    private ushort _lifeMin = ushort.MaxValue;
    private ushort _lifeMax;
    private bool _wasDeferred;

    public LifeChange(RouterServices services, BlobId id, bool isUndelete, DateTimeOffset changedAt)
        : this(services, new(id, isUndelete, changedAt) { IsConditional = true }, round: 1)
    {
    }

    private LifeChange(RouterServices services, LifeChangeRequest request, int round) =>
        (_services, _request, _round) = (services, request, round);

    public BlobId Id => _request.Id;

    /// <summary>Whether the change must fail instead of running this round.</summary>
    public bool IsOneTooMany => _round > RoundsMax;

    /// <summary>Whether a replica has left the change to the next round.</summary>
    public bool WasDeferred => Volatile.Read(ref _wasDeferred);

    /// <summary>A replica that defers the change counts for this round, which then has a next one.</summary>
    public ValueTask<PeerError> SendAsync(Replica replica, CancellationToken token) =>
        _services.PendingChanges.TrackAsync(Id, replica, AskAsync(replica, token));

    /// <summary>
    /// The round that raises all replicas to the latest life version; null if the change is complete. Call it after
    /// this round's quorum, which includes a replica of every acknowledged undelete.
    /// </summary>
    public LifeChange? FindNextRound()
    {
        lock (_gate)
        {
            return _wasDeferred || (_round == 1 && _lifeMin < _lifeMax)
                ? new(_services, _request with { LifeVersionMin = _lifeMax }, _round + 1)
                : null;
        }
    }

    private async ValueTask<PeerError> AskAsync(Replica replica, CancellationToken token)
    {
        LifeChangeResponse response = await _services.Peers.ChangeLifeAsync(replica.Node, _request, token);
        if (response is not { LifeVersion: { } life, Error: not PeerError.NotLevel })
        {
            return response.Error;
        }

        bool defers = response.Error == (_request.IsUndelete ? PeerError.Deleted : PeerError.NotDeleted);
        ushort after = defers && _request.IsUndelete ? (ushort)(life + 1) : life;
        lock (_gate)
        {
            (_lifeMin, _lifeMax) = (Math.Min(_lifeMin, after), Math.Max(_lifeMax, after));
            _wasDeferred |= defers;
        }

        return defers ? PeerError.None : response.Error;
    }
}
