using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Sends one round of a delete or undelete, and compares the replicas' life versions. A replica that has missed an
/// undelete changes an earlier life version, which does not protect the change. <c>_gate</c> guards the versions.
/// </summary>
internal sealed class LifeChange(RouterServices services, LifeChangeRequest request)
{
    private readonly Lock _gate = new();
    private ushort _lifeMin = ushort.MaxValue;
    private ushort _lifeMax;

    public BlobId Id => request.Id;

    public ValueTask<PeerError> SendAsync(Replica replica, CancellationToken token) =>
        services.PendingChanges.TrackAsync(request.Id, replica, AskAsync(replica, token));

    /// <summary>
    /// The round that raises all replicas to the latest life version; null if the responses agree. Call it after this
    /// round's quorum, which includes a replica of every acknowledged undelete.
    /// </summary>
    public LifeChange? FindSecondRound()
    {
        lock (_gate)
        {
            return _lifeMin < _lifeMax ? new(services, request with { LifeVersionMin = _lifeMax }) : null;
        }
    }

    private async ValueTask<PeerError> AskAsync(Replica replica, CancellationToken token)
    {
        LifeChangeResponse response = await services.Peers.ChangeLifeAsync(replica.Node, request, token);
        if (response is { LifeVersion: { } life, Error: not PeerError.NotLevel })
        {
            lock (_gate)
            {
                (_lifeMin, _lifeMax) = (Math.Min(_lifeMin, life), Math.Max(_lifeMax, life));
            }
        }

        return response.Error;
    }
}
