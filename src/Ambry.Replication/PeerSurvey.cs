using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>The peers of a replica that answer and are caught up themselves. Immutable.</summary>
/// <param name="Stores">The incarnations of their stores.</param>
/// <param name="CanRebuild">Whether they hold the replica's content.</param>
public sealed record PeerSurvey(IReadOnlyDictionary<DataNodeId, Guid> Stores, bool CanRebuild)
{
    /// <summary>
    /// Whether every peer of a former store answers with the store that it had then. Each acknowledged write survives
    /// the loss of one replica, so the former store holds no last copy.
    /// </summary>
    public bool Replaces(ReplicaTokens? former) => CanRebuild && former is { Peers.Count: > 0 }
        && former.Peers.All(peer => Stores.TryGetValue(peer.Peer, out Guid store) && store == peer.Pulled.Incarnation);
}
