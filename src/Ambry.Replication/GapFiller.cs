using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Replication;

/// <summary>
/// Requests missing blobs from all replicas in all data centres, with back-off, until one has an intact copy. One
/// caller at a time.
/// </summary>
internal sealed class GapFiller(ReplicationServices services)
{
    /// <summary>Short, because a source that restarts or repairs its copy is soon ready.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(5);

    /// <summary>The longest delay until a blob that an operator restored is fetched.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(30);

    private readonly Backoff _backoff = new(PauseMin, PauseMax, services.Setup.Ids);

    // A field, so that an exception loses none.
    private readonly Queue<PartitionId> _waiting = new();

    /// <summary>Tries one due blob per replica. Returns the number of gaps filled.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int filled = 0;
        foreach (PartitionId partition in services.Incomplete.TakeAll())
        {
            _waiting.Enqueue(partition);
        }

        while (_waiting.TryDequeue(out PartitionId partition))
        {
            if (services.Find(partition) is { } sync)
            {
                filled += await TryFillOneAsync(sync, token) ? 1 : 0;
            }
        }

        return filled;
    }

    private async ValueTask<bool> TryFillOneAsync(ReplicaSyncState sync, CancellationToken token)
    {
        ReplicaBinding? binding = null;
        try
        {
            // Binds even if nothing is being pulled, because the gaps are unknown until they are loaded.
            binding = await sync.BindAsync(token);
            if (binding?.Gaps.Next(services.Now) is not { } gap)
            {
                return false;
            }

            if (!IsExpired(gap) && !await TryFillAsync(sync, binding, gap, token))
            {
                binding.Gaps.OnNotFilled(gap.Id, services.Now, _backoff);
                return false;
            }

            binding.Gaps.OnHere(gap.Id);
            services.Unsaved.Add(sync.Partition);
            Log.GapFilled(services.Logger, gap.Id.ToString(), sync.Partition);
            return true;
        }
        finally
        {
            if (binding is not { Gaps.IsEmpty: true })
            {
                services.Incomplete.Add(sync.Partition);
            }
        }
    }

    private bool IsExpired(ReplicaGap gap) => gap.ExpiresAt <= services.WallClock;

    private async ValueTask<bool> TryFillAsync(
        ReplicaSyncState sync, ReplicaBinding binding, ReplicaGap gap, CancellationToken token)
    {
        DataCenterId here = sync.Local.Place.DataCenter;
        foreach (Replica peer in sync.Peers.OrderBy(peer => peer.DataCenter != here))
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
            PeerError error = await store.PutReplicatedAsync(request, gap.LifeVersion, token);
            if (error == PeerError.None)
            {
                services.Setup.Observer?.OnReplicated(new ReplicationEvent(
                    gap.Id.Partition, peer, EntryOf(gap, properties, blob)));
            }

            return error is PeerError.None or PeerError.AlreadyUpdated or PeerError.Deleted
                or PeerError.LifeVersionConflict;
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
