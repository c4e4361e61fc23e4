using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Replication.Fragments;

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
            CloseFalseConflicts(sync, binding);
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

    /// <summary>Under an older map, the checksum of a peer's fragment was taken for that of another blob.</summary>
    private void CloseFalseConflicts(ReplicaSyncState sync, ReplicaBinding? binding)
    {
        if (sync.Coded is { } coded && binding is not null && binding.Gaps.CloseConflicts(
                source => coded.Replicas.Any(peer => peer.Node == source && peer.Fragment is not null)) > 0)
        {
            services.Unsaved.Add(sync.Partition);
        }
    }

    private async ValueTask<bool> TryRebuildAsync(
        ReplicaSyncState sync, Partition coded, ReplicaBinding binding, ReplicaGap gap, CancellationToken token)
    {
        // A gap that only silence has caused does not suggest that this replica once had the blob.
        bool isUnsure = sync.Local.IsBehind || gap.Error == PeerError.Corrupt;
        using FetchBlobsResponse response = await new FragmentSource(services, coded, binding, source: null)
            .FetchAsync([new WantedBlob(gap.Id, isUnsure ? ContentAnswer.Unsure : ContentAnswer.Absent)], token);
        FetchedBlob blob = response.Blobs[0];
        binding.Gaps.SetUndecided(gap.Id, blob.Error == PeerError.Unreachable);
        if (blob.Error == PeerError.NotLevel)
        {
            binding.Stalemates[gap.Id] = true;
        }
        else
        {
            binding.Stalemates.TryRemove(gap.Id, out _);
        }

        if (blob.Error != PeerError.None)
        {
            return blob.Error == PeerError.NotFound;
        }

        // The sender may not have the expiry of the skipped record yet.
        if (gap.ExpiresAt is null || gap.ExpiresAt > blob.Properties!.ExpiresAt)
        {
            blob = blob with { Properties = blob.Properties! with { ExpiresAt = gap.ExpiresAt } };
        }

        return await TryStoreAsync(binding, gap.Source, gap, blob, token);
    }

    private bool IsExpired(ReplicaGap gap) => gap.ExpiresAt <= services.WallClock;

    private async ValueTask<bool> TryFillAsync(
        ReplicaSyncState sync, ReplicaBinding binding, ReplicaGap gap, CancellationToken token)
    {
        if (sync.Coded is { } coded)
        {
            return await TryRebuildAsync(sync, coded, binding, gap, token);
        }

        DataCenterId here = sync.Local.Place.DataCenter;
        foreach (Replica peer in sync.Peers.OrderBy(peer => peer.DataCenter != here))
        {
            if (await TryFillAsync(binding, peer.Node, gap, token))
            {
                return true;
            }
        }

        return false;
    }

    private async ValueTask<bool> TryFillAsync(
        ReplicaBinding binding, DataNodeId peer, ReplicaGap gap, CancellationToken token)
    {
        using FetchBlobsResponse response = await services.FetchAsync(peer, gap.Id.Partition, [gap.Id], token);
        return response.Blobs is [{ Error: PeerError.None } blob]
            && await TryStoreAsync(binding, peer, gap, blob, token);
    }

    private async ValueTask<bool> TryStoreAsync(
        ReplicaBinding binding, DataNodeId peer, ReplicaGap gap, FetchedBlob blob, CancellationToken token)
    {
        PeerError error = await binding.Store.PutReplicatedAsync(binding.ToRequest(blob), gap.LifeVersion, token);
        if (error == PeerError.None)
        {
            services.Setup.Observer?.OnReplicated(
                new ReplicationEvent(gap.Id.Partition, peer, EntryOf(gap, blob.Properties!, blob)));
        }

        return error is PeerError.None or PeerError.AlreadyUpdated or PeerError.Deleted
            or PeerError.LifeVersionConflict;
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
