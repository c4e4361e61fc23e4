using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <summary>The blobs of all replicas of one coded partition that is level. For one thread only.</summary>
internal sealed class FragmentContents(ErasureCode code, IReadOnlyList<ReplicaContents> replicas, DateTimeOffset now)
{
    /// <summary>Reads the replicas, and demands that they agree on every blob with more than k fragments.</summary>
    public static async Task<FragmentContents> ReadAsync(ClusterWorld world, PartitionEntry partition)
    {
        ErasureCode code = partition.Coding!.Value;
        ClusterModel.Demand(
            partition.Replicas.Select(replica => replica.Fragment ?? -1).Order()
                .SequenceEqual(Enumerable.Range(0, code.Width)),
            $"partition {partition.Id} does not have one replica for each fragment");
        var replicas = new List<ReplicaContents>();
        foreach (ReplicaEntry replica in partition.Replicas)
        {
            SimNode node = world.Find(new DataNodeId(replica.Hostname, replica.Port));
            replicas.Add(await ReplicaContents.ReadAsync(node, new PartitionId(partition.Id)));
        }

        var contents = new FragmentContents(code, replicas, world.Time.GetUtcNow());
        foreach (BlobId id in replicas.SelectMany(replica => replica.Ids).Distinct())
        {
            if (!contents.IsUnfinished(id))
            {
                contents.DemandEqual(id);
            }
        }

        return contents;
    }

    /// <summary>Whether a blob has fragments, but too few for any quorum. Repair need not complete it.</summary>
    public bool IsUnfinished(BlobId id) =>
        replicas.Count(replica => !ReplicaContents.IsGone(replica.Find(id), now)) is > 0 and var live
        && live <= code.Data;

    public ReplicaBlob? Find(BlobId id) => replicas[0].Find(id);

    /// <summary>A blob is gone everywhere, or has the same state and size everywhere.</summary>
    public void DemandEqual(BlobId id) => ClusterModel.Demand(
        replicas.Select(replica => replica.Find(id))
            .Select(blob => ReplicaContents.IsGone(blob, now) ? null : blob! with { ContentCrc = 0 })
            .Distinct().Count() == 1,
        $"the fragments of {SimPeerClient.Short(id)} ({id}) differ: "
            + string.Join("; ", replicas.Select(one => $"{one.Name} {one.Find(id)?.ToString() ?? "missing"}")));
}
