using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Replication;

/// <summary>
/// One open store and the state of its peers. A reopened store gets a new binding. Thread safe: <c>_gate</c> guards the
/// set of pulls, and one checkpoint runs at a time.
/// </summary>
/// <param name="openedAt">When the tokens were loaded, right after the store opened.</param>
internal sealed class ReplicaBinding(BlobStore store, TokenFile file, ReplicaTokens known, TimeSpan openedAt)
{
    /// <summary>
    /// Peers poll twice a second, and a restarting one does so within this time. A dead peer blocks no longer.
    /// </summary>
    private static readonly TimeSpan ConfirmedWithin = TimeSpan.FromSeconds(30);

    /// <summary>More than a partition has replicas. It bounds memory regardless of the requesters.</summary>
    private const int PollersMax = ReplicaTokens.MaxPeers;

    private static readonly Dictionary<DataNodeId, FindToken> EmptyTokens = [];

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _checkpoint = new(1);
    private readonly Dictionary<DataNodeId, PeerPull> _pulls = [];
    private readonly long _openedLsn = store.SyncedLsn;
    private readonly HashSet<DataNodeId> _rewound = [];

    // The nodes that have polled since the opening, each with the highest token that it has received.
    private readonly Dictionary<DataNodeId, long> _polledBy = [];
    private bool _isOutrun;
    private volatile bool _isConfirmed;
    private PeerProgress? _progress;
    private TimeSpan _nextSync;
    private (FindToken[] Pulled, FindToken[] Passed, long Gaps)? _written;

    public BlobStore Store => store;

    public FetchClaims Claims { get; } = new();

    /// <summary>The skipped blobs that are still missing.</summary>
    public GapTable Gaps { get; } = new(known.Gaps);

    /// <summary>The gaps whose last attempt failed only on abstentions: no peer was silent or damaged.</summary>
    public ConcurrentDictionary<BlobId, bool> Stalemates { get; } = new();

    /// <summary>How far the peers have pulled from this store.</summary>
    public PeerProgress Progress => _progress ?? throw new InvariantViolationException("a binding knows its peers");

    public IReadOnlyList<PeerPull> Pulls
    {
        get
        {
            lock (_gate)
            {
                return [.. _pulls.Values];
            }
        }
    }

    /// <summary>Whether a pull needs only a disk sync to be in sync.</summary>
    public bool AwaitsSync
    {
        get
        {
            lock (_gate)
            {
                foreach (PeerPull pull in _pulls.Values)
                {
                    if (pull.AwaitsSync)
                    {
                        return true;
                    }
                }

                return false;
            }
        }
    }

    /// <summary>The request that stores content which is already in this store's form.</summary>
    public PutBlobRequest ToRequest(in FetchedBlob blob) =>
        new(blob.Id, blob.Properties!, blob.UserMetadata, blob.Content) { Fragment = store.Fragment };

    public PeerPull? PullFrom(DataNodeId peer)
    {
        lock (_gate)
        {
            return _pulls.GetValueOrDefault(peer);
        }
    }

    /// <summary>
    /// Records a peer's progress in this store. Peers only see synced records, so a first request beyond the store's
    /// end at opening proves that the peer has seen a later state.
    /// </summary>
    /// <returns>Whether the store is older than the peer's copy of it.</returns>
    public bool OnAsked(DataNodeId peer, FindToken durable)
    {
        lock (_gate)
        {
            // Includes nodes that the local map does not list as peers yet: their later tokens come from this store.
            bool isFirst = _polledBy.Count < PollersMax && _polledBy.TryAdd(peer, 0);
            _isOutrun |= isFirst && _pulls.ContainsKey(peer)
                && durable.Incarnation == store.IncarnationId && durable.Lsn > _openedLsn;
            return _isOutrun;
        }
    }

    /// <summary>
    /// Returns the token at which a peer must resume, or null if its own is valid. A token that the store has neither
    /// saved nor issued since it opened may stem from a state that was rolled back, whose LSNs are now other records.
    /// </summary>
    public FindToken? FindRewind(DataNodeId peer, FindToken next)
    {
        long passed = Math.Min(Progress.PassedBy(peer), store.SyncedLsn);
        lock (_gate)
        {
            if (next.Incarnation != store.IncarnationId || !_pulls.ContainsKey(peer)
                || !_polledBy.TryGetValue(peer, out long issued) || next.Lsn <= Math.Max(issued, passed))
            {
                return null;
            }

            _rewound.Add(peer);
            return next with { Lsn = passed };
        }
    }

    public void OnAnswered(DataNodeId peer, FindToken next)
    {
        lock (_gate)
        {
            if (_polledBy.TryGetValue(peer, out long issued))
            {
                _polledBy[peer] = Math.Max(issued, next.Lsn);
            }
        }
    }

    /// <summary>
    /// Whether all these peers have reported their progress since the opening, or the time for that has passed. Until
    /// then the disk may have been rolled back undetected, losing later writes.
    /// </summary>
    public bool IsConfirmed(IEnumerable<DataNodeId> peers, TimeSpan now)
    {
        if (_isConfirmed)
        {
            return true;
        }

        lock (_gate)
        {
            _isConfirmed = !_isOutrun && (now - openedAt >= ConfirmedWithin || peers.All(HasConfirmedLocked));
            return _isConfirmed;
        }
    }

    /// <summary>Sets the partition's other replicas and keeps the state of those that remain.</summary>
    public void SetPeers(IReadOnlyList<Replica> peers, TimeSpan now)
    {
        DataNodeId[] nodes = [.. peers.Select(peer => peer.Node)];
        lock (_gate)
        {
            _progress ??= new PeerProgress(store.IncarnationId, nodes, known.Peers);
            _progress.SetPeers(nodes);
            foreach (DataNodeId gone in _pulls.Keys.Except(nodes).ToList())
            {
                _pulls.Remove(gone);
            }

            foreach (Replica peer in peers)
            {
                if (_pulls.TryGetValue(peer.Node, out PeerPull? pull))
                {
                    pull.Peer = peer;
                }
                else
                {
                    _pulls[peer.Node] = new PeerPull(peer, PulledBefore(peer.Node), now);
                }
            }
        }
    }

    /// <summary>
    /// Syncs the store so that pending records can be sent to peers. Rate-limited, because syncs are costly. A failure
    /// shows in the store's status.
    /// </summary>
    public async ValueTask SyncForPeersAsync(TimeSpan now, TimeSpan atMostEvery, CancellationToken token)
    {
        if (store.LastLsn <= store.SyncedLsn)
        {
            return;
        }

        lock (_gate)
        {
            if (now < _nextSync)
            {
                return;
            }

            _nextSync = now + atMostEvery;
        }

        await store.SyncAsync(token);
    }

    /// <summary>Syncs the pulled records and persists the tokens, if they have changed. One call at a time.</summary>
    public async ValueTask<PeerError> CheckpointAsync(CancellationToken token)
    {
        await EnterCheckpointAsync();
        try
        {
            Dictionary<DataNodeId, TokenProgress> pulled;
            lock (_gate)
            {
                pulled = _pulls.ToDictionary(pair => pair.Key, pair => pair.Value.Progress);
            }

            var before = (
                Pulled: pulled.Values.Select(progress => progress.Current).ToArray(),
                Passed: Progress.ToPersist(EmptyTokens).Peers.Select(peer => peer.Passed).ToArray(),
                Gaps: Gaps.Changes);
            if (_written is { } written && written.Pulled.SequenceEqual(before.Pulled)
                && written.Passed.SequenceEqual(before.Passed) && written.Gaps == before.Gaps)
            {
                return PeerError.None;
            }

            PeerError error = await file.CheckpointAsync(pulled, Progress, () => Gaps.Items, token);
            _written = error == PeerError.None ? before : null;
            return error;
        }
        finally
        {
            _checkpoint.Release();
        }
    }

    /// <summary>A peer that was rewound may have records that this store has lost.</summary>
    private bool HasConfirmedLocked(DataNodeId peer) => _polledBy.ContainsKey(peer)
        && (!_rewound.Contains(peer) || _pulls.GetValueOrDefault(peer) is { IsInSync: true });

    private Task EnterCheckpointAsync() => _checkpoint.WaitAsync();

    private FindToken PulledBefore(DataNodeId peer)
    {
        foreach (PeerTokens tokens in known.Peers)
        {
            if (tokens.Peer == peer)
            {
                return tokens.Pulled;
            }
        }

        return FindToken.Start;
    }
}
