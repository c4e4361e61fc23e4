using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Tracks how far peers have pulled from a replica, and so which tombstones can be purged. It relies on peers' reports;
/// a peer that never polled has no progress. No I/O. Thread safe: peer requests, checkpoints and compaction share it
/// under <c>_gate</c>.
/// </summary>
public sealed class PeerProgress
{
    private readonly Lock _gate = new();
    private readonly Guid _incarnation;
    private readonly Dictionary<DataNodeId, FindToken> _passed = [];

    /// <param name="incarnation">The local store's incarnation. Tokens of another one do not count.</param>
    /// <param name="peers">The other replicas of the partition.</param>
    /// <param name="known">The persisted tokens; former peers are ignored.</param>
    public PeerProgress(Guid incarnation, IEnumerable<DataNodeId> peers, IEnumerable<PeerTokens> known)
    {
        _incarnation = incarnation;
        foreach (DataNodeId peer in peers)
        {
            _passed[peer] = FindToken.Start;
        }

        foreach (PeerTokens tokens in known)
        {
            if (_passed.ContainsKey(tokens.Peer))
            {
                _passed[tokens.Peer] = tokens.Passed;
            }
        }
    }

    /// <summary>
    /// The LSN that every peer has passed; tombstones up to it can be purged. It is 0 while a peer has not polled or
    /// has a token of another incarnation, and <see cref="long.MaxValue"/> without peers.
    /// </summary>
    public long FloorLsn
    {
        get
        {
            lock (_gate)
            {
                long floor = long.MaxValue;
                foreach (FindToken passed in _passed.Values)
                {
                    floor = Math.Min(floor, passed.Incarnation == _incarnation ? passed.Lsn : 0);
                }

                return floor;
            }
        }
    }

    /// <summary>The LSN that one peer has passed; 0 if it has no progress in this store or is not a peer.</summary>
    public long PassedBy(DataNodeId peer)
    {
        lock (_gate)
        {
            return _passed.TryGetValue(peer, out FindToken passed) && passed.Incarnation == _incarnation
                ? passed.Lsn
                : 0;
        }
    }

    /// <summary>
    /// Records a peer's progress. <paramref name="durable"/> is its durable token, not its read position: after a power
    /// cut the peer must find the later deletes here again. A lower token is accepted, as the peer was then rebuilt.
    /// Nodes that are not peers are ignored.
    /// </summary>
    /// <returns>The token that it replaces; the given one if it is ignored.</returns>
    public FindToken OnAsked(DataNodeId peer, FindToken durable)
    {
        lock (_gate)
        {
            if (!_passed.TryGetValue(peer, out FindToken before))
            {
                return durable;
            }

            _passed[peer] = durable;
            return before;
        }
    }

    /// <summary>Updates the set of peers and keeps the progress of those that remain.</summary>
    public void SetPeers(IReadOnlyCollection<DataNodeId> peers)
    {
        lock (_gate)
        {
            foreach (DataNodeId gone in _passed.Keys.Except(peers).ToList())
            {
                _passed.Remove(gone);
            }

            foreach (DataNodeId peer in peers)
            {
                _passed.TryAdd(peer, FindToken.Start);
            }
        }
    }

    /// <summary>Builds the token file's content, including this replica's pull position for each peer.</summary>
    public ReplicaTokens ToPersist(IReadOnlyDictionary<DataNodeId, FindToken> pulled)
    {
        lock (_gate)
        {
            return new ReplicaTokens(
                _incarnation,
                [.. _passed.Select(pair => new PeerTokens(
                    pair.Key, pulled.GetValueOrDefault(pair.Key, FindToken.Start), pair.Value))]);
        }
    }
}
