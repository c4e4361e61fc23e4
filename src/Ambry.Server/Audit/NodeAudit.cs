using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Store;

namespace Ambry.Server.Audit;

/// <summary>
/// Finds the blobs of one node that a peer lacks, and the node's damaged copies. It visits only partitions with a
/// backlog or with damage. Thread safe: concurrent audits start from the same immutable windows, and the windows of
/// either are a valid start for the next.
/// </summary>
public sealed class NodeAudit
{
    private readonly NodeState _node;
    private readonly ReplicationEngine? _replication;
    private readonly StorageNodeSetup _setup;
    private volatile Dictionary<(BlobStore Store, Replica Peer), AuditWindow> _windows = [];

    internal NodeAudit(NodeState node, ReplicationEngine? replication, StorageNodeSetup setup) =>
        (_node, _replication, _setup) = (node, replication, setup);

    /// <summary>The blobs whose copy here has failed a check. Some may have been repaired or deleted since.</summary>
    public IEnumerable<BlobId> Damaged => _node.Hosted.Disks.SelectMany(disk => disk.DamagedPartitions.Keys).Distinct()
        .SelectMany(partition => _node.Hosted.Replicas.GetValueOrDefault(partition)?.Store?.Damaged.Ids ?? []);

    /// <param name="ageMin">Younger blobs are left out, because their writes may still run. Damage never is.</param>
    public async Task<AuditResult> RunAsync(ICopyLookup lookup, TimeSpan ageMin, CancellationToken token)
    {
        DateTimeOffset now = _setup.Time.GetUtcNow();
        PeerAudit[] peers =
        [
            .. OpenWindows(_node.Hosted)
                .GroupBy(window => window.Peer.Node, (_, windows) => new PeerAudit([.. windows], lookup, now, ageMin)),
        ];
        AuditResult[] results = await Task.WhenAll(peers.Select(peer => peer.RunAsync(token)));
        _windows = peers.SelectMany(peer => peer.Windows).ToDictionary(window => (window.Store, window.Peer));
        return AuditResult.Combine([.. results, await FindDamageAsync(token)]);
    }

    /// <summary>Returns this node's copy of each blob, in order.</summary>
    public async Task<BlobCopy[]> FindCopiesAsync(IReadOnlyList<BlobId> ids, CancellationToken token)
    {
        var copies = new BlobCopy[ids.Count];
        for (int i = 0; i < copies.Length; i++)
        {
            if (_node.Hosted.Replicas.TryGetValue(ids[i].Partition, out HostedReplica? replica))
            {
                copies[i] = await FindCopyAsync(replica, ids[i], token);
            }
        }

        return copies;
    }

    private async ValueTask<BlobCopy> FindCopyAsync(HostedReplica replica, BlobId id, CancellationToken token)
    {
        BlobCopy copy = replica is { IsRunning: true, Store: { } store } && store.Fragment == replica.Place.Fragment
            ? await store.FindCopyAsync(id, token)
            : new BlobCopy(CopyState.Unknown);
        bool isAdded = replica.IsBehind && replica.Place.State == ReplicaState.Bootstrap;
        return copy with
        {
            State = copy.State == CopyState.Missing && isAdded ? CopyState.Copying : copy.State,
            Disk = _setup.MountPrefix + replica.Place.MountPath,
        };
    }

    private IEnumerable<AuditWindow> OpenWindows(HostedSet hosted) =>
        from partition in _replication?.ListUnpulled() ?? []
        let replica = hosted.Replicas.GetValueOrDefault(partition)
        where replica is { IsRunning: true }
        let store = replica.Store!
        from peer in hosted.View.FindPartition(partition)?.Replicas ?? []
        where peer.Node != _setup.Node && peer.State != ReplicaState.Dropped
        let passed = _replication!.PassedBy(peer.Node, partition)
        where passed < store.SyncedLsn
        select (_windows.GetValueOrDefault((store, peer)) ?? new AuditWindow(store, peer)).SkipTo(passed);

    private async Task<AuditResult> FindDamageAsync(CancellationToken token)
    {
        HostedSet hosted = _node.Hosted;
        var findings = new List<AuditFinding>();
        bool hasMore = false;
        foreach (PartitionId partition in hosted.Disks.SelectMany(disk => disk.DamagedPartitions.Keys).Distinct())
        {
            if (hosted.Replicas.GetValueOrDefault(partition) is not { Store: { } store } replica)
            {
                continue;
            }

            hasMore |= store.Damaged.IsIncomplete;
            foreach (BlobId id in store.Damaged.Ids)
            {
                if (await FindCopyAsync(replica, id, token) is { DamagedAt: { } since } copy)
                {
                    findings.Add(new AuditFinding(id, replica.Place, copy, since));
                }
            }
        }

        return new AuditResult(findings, hasMore);
    }
}
