using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>Remembers the replicas that lacked the room for a partition's last failed put. Thread safe.</summary>
internal sealed class FullReplicas(RouterServices services)
{
    private readonly ConcurrentDictionary<PartitionId, (IReadOnlyList<DataNodeId> Nodes, int Bytes)> _refused = [];

    /// <param name="nodes">In the order of their refusals.</param>
    public void OnRefused(PartitionId partition, IReadOnlyList<DataNodeId> nodes, int bytes) =>
        _refused.AddOrUpdate(partition, (nodes, bytes), (_, earlier) => (nodes, Math.Min(bytes, earlier.Bytes)));

    /// <summary>A smaller blob proves nothing, because it may fit into the open segment of a full disk.</summary>
    public void OnStored(PartitionId partition, int bytes)
    {
        if (_refused.TryGetValue(partition, out var last) && bytes >= last.Bytes)
        {
            _refused.TryRemove(partition, out _);
        }
    }

    /// <summary>Returns null if the put can succeed without those replicas.</summary>
    /// <param name="target">The fewest replicas that can be a quorum.</param>
    public RoomCheck? TryBeginCheck(PartitionId partition, IReadOnlyList<Replica> replicas, int target, int bytes)
    {
        if (!_refused.TryGetValue(partition, out var last) || bytes < last.Bytes)
        {
            return null;
        }

        int failing = services.Map.Current.IsDiskSet ? 1 : replicas.Count - target + 1;
        DataNodeId[] full = [.. last.Nodes.Intersect(replicas.Select(replica => replica.Node)).Take(failing)];
        return full.Length == failing && failing < replicas.Count ? new RoomCheck(full, services.Time) : null;
    }
}
