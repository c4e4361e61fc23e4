using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Node.Cluster;

/// <summary>
/// Each run polls one random data node for a newer cluster map, so that gateways and restarted nodes learn of changes.
/// Periodically also compares the current version, to detect a node with a divergent map. One caller at a time.
/// </summary>
internal sealed class ClusterMapPoller(
    ClusterMapStore mapStore, IReplicationClient peers, DataNodeId? self, IIdSource ids)
{
    /// <summary>A map is kilobytes to megabytes, too large to compare every second.</summary>
    private const int RunsBetweenComparisons = 30;

    private int _runs;

    /// <summary>Compares hashes. Only a map that may differ is fetched.</summary>
    public required Func<DataNodeId, CancellationToken, ValueTask<bool>> HasSameMapAsync { get; init; }

    /// <summary>Returns 1 when a newer map was installed.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        await mapStore.FollowAsync(token);
        ClusterView view = mapStore.Live.Current;
        DataNodeId[] others = [.. DataNodesOf(view.Layout).Where(node => node != self)];
        if (others.Length == 0)
        {
            return 0;
        }

        bool compares = ++_runs % RunsBetweenComparisons == 0;
        DataNodeId node = others[ids.NextInt(others.Length)];
        if (compares && await HasSameMapAsync(node, token))
        {
            return 0;
        }

        long known = view.Layout.Version - (compares ? 1 : 0);
        ClusterMapResponse response = await peers.GetClusterMapAsync(node, known, token);
        if (response.Error != PeerError.None || response.Json.IsEmpty)
        {
            return 0;
        }

        MapAnswer answer = await mapStore.OfferAsync(response.Json, node.ToString(), editedFrom: null, token);
        return answer.Result == MapResult.Taken ? 1 : 0;
    }

    private static IEnumerable<DataNodeId> DataNodesOf(ClusterLayout layout) =>
        layout.HardwareLayout.Datacenters.SelectMany(
            datacenter => datacenter.DataNodes.Select(node => new DataNodeId(node.Hostname, node.Port)));
}
