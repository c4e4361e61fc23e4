using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Tracks which blobs of a partition are being fetched from which peer, so that two peers do not both send the same
/// blob. A claim ends with its fetch or times out. No I/O. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class FetchClaims
{
    /// <summary>The claim timeout, after which a silent peer no longer blocks other fetches.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly Dictionary<BlobId, (DataNodeId Peer, TimeSpan Until)> _claims = [];

    /// <summary>False when another peer is sending it.</summary>
    public bool TryClaim(BlobId id, DataNodeId peer, TimeSpan now)
    {
        lock (_gate)
        {
            if (_claims.TryGetValue(id, out (DataNodeId Peer, TimeSpan Until) held)
                && held.Peer != peer && now < held.Until)
            {
                return false;
            }

            _claims[id] = (peer, now + Patience);
            return true;
        }
    }

    public void Release(IEnumerable<BlobId> ids, DataNodeId peer)
    {
        lock (_gate)
        {
            foreach (BlobId id in ids)
            {
                if (_claims.TryGetValue(id, out (DataNodeId Peer, TimeSpan Until) held) && held.Peer == peer)
                {
                    _claims.Remove(id);
                }
            }
        }
    }
}
