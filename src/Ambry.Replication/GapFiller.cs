using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Replication;

/// <summary>
/// Asks every replica of every data centre for the blobs that are missing here, again and again, ever less often, until
/// one has them whole. One caller at a time.
/// </summary>
internal sealed class GapFiller(ReplicationServices services, Func<IEnumerable<ReplicaSyncState>> ledgers)
{
    /// <summary>A source that restarts, or mends its copy from another one, is soon done.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(5);

    /// <summary>So late is a blob at most that an operator brought back.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(30);

    private readonly Backoff _backoff = new(PauseMin, PauseMax, services.Setup.Ids);

    /// <summary>One blob of each replica that has one due. Answers how many are here now.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int filled = 0;
        foreach (ReplicaSyncState ledger in ledgers())
        {
            // Also where nothing is pulled now: until the gaps are read nobody knows what is missing here.
            if (await ledger.BindAsync(token) is { } binding && binding.Gaps.Next(services.Now) is { } gap)
            {
                bool isFilled = IsExpired(gap) || await TryFillAsync(ledger, binding, gap, token);
                if (isFilled)
                {
                    binding.Gaps.OnHere(gap.Id);
                    Log.GapFilled(services.Logger, gap.Id.ToString(), ledger.Partition);
                    filled++;
                }
                else
                {
                    binding.Gaps.OnNotFilled(gap.Id, services.Now, _backoff);
                }
            }
        }

        return filled;
    }

    private bool IsExpired(ReplicaGap gap) => gap.ExpiresAt <= services.WallClock;

    private async ValueTask<bool> TryFillAsync(
        ReplicaSyncState ledger, ReplicaBinding binding, ReplicaGap gap, CancellationToken token)
    {
        DataCenterId here = ledger.Local.Place.DataCenter;
        foreach (Replica peer in ledger.Peers.OrderBy(peer => peer.DataCenter != here))
        {
            if (await TryFillAsync(binding.Store, peer.Node, gap, token))
            {
                return true;
            }
        }

        return false;
    }

    private async ValueTask<bool> TryFillAsync(
        BlobStore store, DataNodeId peer, ReplicaGap gap, CancellationToken token)
    {
        using RequestTimeout timeout = services.StartTimeout(token);
        try
        {
            using FetchBlobsResponse response = await services.Setup.Client.FetchBlobsAsync(
                peer, new FetchBlobsRequest(services.Setup.Self, gap.Id.Partition, [gap.Id]), timeout.Token);
            if (response.Error != PeerError.None || response.Blobs is not [{ Error: PeerError.None } blob]
                || blob.Id != gap.Id || blob.Properties is not { } properties)
            {
                return false;
            }

            var request = new PutBlobRequest(gap.Id, properties, blob.UserMetadata, blob.Content);
            StoreError error = await store.PutReplicatedAsync(request, gap.LifeVersion, token);
            if (error == StoreError.None)
            {
                services.Setup.Observer?.OnReplicated(new ReplicationEvent(
                    gap.Id.Partition, peer, EntryOf(gap, properties, blob)));
            }

            return error is StoreError.None or StoreError.AlreadyUpdated or StoreError.Deleted
                or StoreError.LifeVersionConflict;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false;
        }
    }

    private static StoreEntry EntryOf(ReplicaGap gap, BlobProperties properties, in FetchedBlob blob) => new(
        gap.At.Lsn,
        gap.Id,
        StoreRecordKind.Put,
        gap.LifeVersion,
        properties.CreatedAt,
        properties.ExpiresAt,
        blob.Content.Length,
        Crc32C.Compute(blob.Content.Span));
}
