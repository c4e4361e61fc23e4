using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>Lists whole replicas. Stateless.</summary>
internal static class ReplicaListing
{
    private const int PageRecords = 2048;

    /// <summary>Visits each blob of each replica of a partition at least once.</summary>
    /// <returns>The number of replicas that were listed to their end.</returns>
    public static async ValueTask<int> ListAsync(
        this IBlobListing listing, PartitionId partition, Action<BlobListItem> visit, CancellationToken token)
    {
        int listed = 0;
        foreach (var node in listing.ReplicasOf(partition))
        {
            listed += await TryListAsync(listing, BlobListPosition.Start(partition, node), visit, token) ? 1 : 0;
        }

        return listed;
    }

    /// <summary>Returns false if the replica was not listed to its end.</summary>
    public static async ValueTask<bool> TryListAsync(
        this IBlobListing listing, BlobListPosition position, Action<BlobListItem> visit, CancellationToken token)
    {
        long end = -1;
        while (true)
        {
            var page = await listing.ReadAsync(position, PageRecords, token);
            if (page.Error != RouterError.None)
            {
                return false;
            }

            foreach (var blob in page.Blobs)
            {
                visit(blob);
            }

            end = end < 0 || page.Next.Token.Incarnation != position.Token.Incarnation ? page.LastLsn : end;
            if (page.Next.Token.Lsn >= end || page.Next == position)
            {
                return page.Next.Token.Lsn >= end;
            }

            position = page.Next;
        }
    }
}
