using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Simulator.Store;

/// <summary>Folds a replica's records, without the listing that the garbage scan relies on. Stateless.</summary>
internal static class ReplicaIndex
{
    public static async Task<List<(PartitionId Partition, bool IsCopy, HashSet<BlobId> Live)>> ListAsync(SimWorld world)
    {
        List<(PartitionId, bool, HashSet<BlobId>)> replicas = [];
        foreach (SimProcess process in world.Serving.ToList())
        {
            foreach (var storage in process.Node!.StorageNodes)
            {
                foreach (var replica in storage.View.ReplicasOf(storage.Id))
                {
                    HashSet<BlobId> live = await process.RunAsync(() => ReadLiveAsync(storage, replica.Partition));
                    replicas.Add((replica.Partition, replica.Fragment is null, live));
                }
            }
        }

        return replicas;
    }

    private static async Task<HashSet<BlobId>> ReadLiveAsync(StorageNode storage, PartitionId partition)
    {
        HashSet<BlobId> live = [];
        for (long lsn = 0, last = 1; lsn < last;)
        {
            BlobPage page = await storage.ListBlobsAsync(partition, lsn, 1000, verifyContent: false, default);
            StoreRun.Demand(page.Error == PeerError.None, $"{storage.Id} lists {partition} with {page.Error}.");
            foreach (BlobRecord record in page.Records)
            {
                BlobId id = record.Entry.Id;
                _ = record.Entry.Kind == StoreRecordKind.Delete ? live.Remove(id) : live.Add(id);
            }

            (lsn, last) = (page.NextLsn > lsn ? page.NextLsn : page.LastLsn, page.LastLsn);
        }

        return live;
    }
}
