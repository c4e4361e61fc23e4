using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Replication.Fragments;
using Ambry.Store;

namespace Ambry.Replication;

/// <summary>Repairs locally damaged blobs from any peer with an intact copy. One caller at a time.</summary>
internal sealed class Repairer(
    ReplicationServices services, RepairQueue queue, Func<PartitionId, ReplicaSyncState?> find)
{
    /// <summary>Tries one due blob. Returns 1 if it was repaired.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (queue.Next(services.Now) is not { } id)
        {
            return 0;
        }

        RepairOutcome outcome = await TryRepairAsync(id, token);
        if (outcome == RepairOutcome.Retry)
        {
            if (!queue.OnFailed(id, services.Now))
            {
                WorkerStatus.Fail($"no peer supplied blob {id}");
                Log.NotRepaired(services.Logger, id.ToString(), id.Partition);
            }

            return 0;
        }

        queue.OnDone(id);
        if (outcome == RepairOutcome.Repaired)
        {
            Log.Repaired(services.Logger, id.ToString(), id.Partition);
        }

        return outcome == RepairOutcome.Repaired ? 1 : 0;
    }

    private async ValueTask<RepairOutcome> TryRepairAsync(BlobId id, CancellationToken token)
    {
        if (find(id.Partition) is not { } sync)
        {
            return RepairOutcome.Needless;
        }

        if (sync.Local.Store is not { Status.State: StoreState.Running } store)
        {
            return RepairOutcome.Retry;
        }

        if (sync.Coded is { } coded)
        {
            return sync.Bound is { } binding ? await TryRebuildAsync(id, coded, binding, token) : RepairOutcome.Retry;
        }

        DataCenterId here = sync.Local.Place.DataCenter;
        foreach (Replica peer in sync.Peers.OrderBy(peer => peer.DataCenter != here))
        {
            if (ReplicaSyncState.IsPulledFrom(peer.State)
                && await TryRepairAsync(id, store, peer.Node, token) is var outcome and not RepairOutcome.Retry)
            {
                return outcome;
            }
        }

        return RepairOutcome.Retry;
    }

    private async ValueTask<RepairOutcome> TryRepairAsync(
        BlobId id, BlobStore store, DataNodeId peer, CancellationToken token)
    {
        using RequestTimeout timeout = services.StartTimeout(token);
        try
        {
            using FetchBlobsResponse response = await services.Setup.Client.FetchBlobsAsync(
                peer, new FetchBlobsRequest(services.Setup.Self, id.Partition, [id]), timeout.Token);
            if (response.Error != PeerError.None || response.Blobs is not [{ Error: PeerError.None } blob]
                || blob.Id != id || blob.Properties is not { } properties)
            {
                return RepairOutcome.Retry;
            }

            var request = new PutBlobRequest(id, properties, blob.UserMetadata, blob.Content);
            return ToOutcome(await store.RepairAsync(request, token));
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return RepairOutcome.Retry;
        }
    }

    private async ValueTask<RepairOutcome> TryRebuildAsync(
        BlobId id, Partition coded, ReplicaBinding binding, CancellationToken token)
    {
        using FetchBlobsResponse response = await new FragmentSource(services, coded, binding, source: null)
            .FetchAsync([new WantedBlob(id, ContentAnswer.Damaged)], token);
        FetchedBlob blob = response.Blobs[0];
        return ToOutcome(blob.Error == PeerError.None
            ? await binding.Store.RepairAsync(binding.ToRequest(blob), token)
            : blob.Error);
    }

    private static RepairOutcome ToOutcome(PeerError error) => error switch
    {
        PeerError.None => RepairOutcome.Repaired,
        PeerError.NotFound or PeerError.Deleted or PeerError.Expired => RepairOutcome.Needless,
        _ => RepairOutcome.Retry,
    };

    private enum RepairOutcome
    {
        Repaired,

        /// <summary>The blob or its partition no longer exists here, or the blob's write was never finished.</summary>
        Needless,

        Retry,
    }
}
