using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Store;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>Admits and answers requests for blobs. Thread safe.</summary>
internal sealed class BlobRequests(
    NodeState node,
    AdmissionGate admission,
    ReplicationEngine? replication,
    ServerMetrics metrics,
    TimeProvider time,
    ILogger logger)
{
    /// <inheritdoc cref="MaintenanceOptions.ObjectAccount"/>
    public ushort? ObjectAccount { get; init; }

    /// <summary>Null without replication.</summary>
    public Recoder? Recoder { get; init; }

    public ValueTask<PeerError> PutAsync(PutBlobRequest request, CancellationToken token) =>
        node.Hosted.Replicas.GetValueOrDefault(request.Id.Partition)?.Host.Pressure?.Charge(request.Content.Length)
            is { Ticks: > 0 } delay
            ? PutLaterAsync(request, delay, token)
            : PutNowAsync(request, token);

    public ValueTask<PeerError> DeleteAsync(DeleteBlobRequest request, CancellationToken token) => ChangeAsync(
        request.Id, ReplicaOperation.Delete, 0, store => store.DeleteAsync(request, token));

    public ValueTask<PeerError> UpdateTtlAsync(UpdateTtlRequest request, CancellationToken token) => ChangeAsync(
        request.Id, ReplicaOperation.UpdateTtl, 0, store => store.UpdateTtlAsync(request, token));

    public ValueTask<PeerError> UndeleteAsync(UndeleteBlobRequest request, CancellationToken token) => ChangeAsync(
        request.Id, ReplicaOperation.Undelete, 0, store => store.UndeleteAsync(request, token));

    public async ValueTask<LifeChangeResponse> ChangeLifeAsync(LifeChangeRequest request, CancellationToken token)
    {
        LifeChangeResponse? stored = null;
        PeerError error = await ChangeAsync(
            request.Id,
            request.IsUndelete ? ReplicaOperation.Undelete : ReplicaOperation.Delete,
            0,
            async store => (stored = await store.ChangeLifeAsync(request, token)).Error);

        // NotLevel hides the store's result, so a life version beside it stands for a deferral.
        bool hasLife = error != PeerError.NotLevel || (stored is not null && request.IsDeferredBy(stored.Error));
        return new LifeChangeResponse(error, hasLife ? stored?.LifeVersion : null);
    }

    /// <inheritdoc cref="IBatchDeleteClient.DeleteTogetherAsync"/>
    /// <remarks>
    /// It is admitted as one request, and counted in the metrics as one for each deleted blob. It is no client's
    /// request, so its latency does not slow compaction down.
    /// </remarks>
    public async ValueTask<bool[]> DeleteTogetherAsync(IReadOnlyList<BlobId> ids, DateTimeOffset deletedAt)
    {
        HostedReplica? replica = ids.Count == 0 ? null : node.Hosted.Find(ids[0].Partition);
        if (replica is null || Admit(ids[0], ReplicaOperation.Delete, 0, ref replica) != PeerError.None)
        {
            return new bool[ids.Count];
        }

        long began = time.GetTimestamp();
        try
        {
            // The delete of a replica that is not in sync must not count as a success.
            bool[] deleted = ReplicaEligibility.MayVoteNotFound(replica!.State) && !replica.IsProvisional
                ? await replica.Store!.DeleteTogetherAsync(ids, deletedAt)
                : new bool[ids.Count];
            TimeSpan elapsed = time.GetElapsedTime(began);
            for (int left = metrics.TimesRequests ? deleted.AsSpan().Count(true) : 0; left > 0; left--)
            {
                metrics.Served(PeerOperation.Delete, PeerError.None, elapsed);
            }

            return deleted;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            OnDefect(replica!, e);
            return new bool[ids.Count];
        }
        finally
        {
            admission.Exit(AdmissionGate.TenantOf(ids[0]), 0);
        }
    }

    public async ValueTask<GetBlobResponse> GetAsync(GetBlobRequest request, CancellationToken token)
    {
        int bytes = BytesOf(request);
        HostedReplica? replica = node.Hosted.Find(request);
        PeerError error = Admit(request.Id, ReplicaOperation.Get, bytes, ref replica);
        if (replica is null)
        {
            return new GetBlobResponse(error);
        }

        bool isHandedOver = false;
        long began = time.GetTimestamp();
        Standing standing = StandingOf(replica, request.Id);
        try
        {
            using GetBlobResponse result = await (MayNotQueue(replica, request)
                ? GetCachedAsync(replica.Store!, request, token)
                : replica.Store!.GetAsync(request, token));
            error = Vote(replica, request.Id, result.Error, standing);
            if (error != PeerError.None)
            {
                RepairIfDamaged(replica, request.Id, result.Error);
                return new GetBlobResponse(error);
            }

            ReadOnlyMemory<byte> content = result.Content;
            Admitted memory = AdmittedAs(request.Id, bytes).Holding(result.DetachOwner());
            isHandedOver = true;
            return new GetBlobResponse(result.Properties!, result.UserMetadata, memory, content);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            error = OnDefect(replica, e);
            return new GetBlobResponse(error);
        }
        finally
        {
            OnServed(replica, PeerOperation.Get, error, began, bytes);
            if (!isHandedOver)
            {
                admission.Exit(AdmissionGate.TenantOf(request.Id), bytes);
            }
        }
    }

    /// <inheritdoc cref="IPeerService.TryOpenContentAsync"/>
    /// <remarks>Reports no errors: the caller falls back to <see cref="GetAsync"/>, which does.</remarks>
    public async ValueTask<PeerContent?> TryOpenContentAsync(GetBlobRequest request, CancellationToken token)
    {
        HostedReplica? replica = node.Hosted.Find(request);
        if (replica is not null && MayNotQueue(replica, request))
        {
            return null;
        }

        int bytes = BytesOf(request);
        Admit(request.Id, ReplicaOperation.Get, bytes, ref replica);
        if (replica is null)
        {
            return null;
        }

        ContentLease? lease = null;
        Admitted admitted = AdmittedAs(request.Id, bytes);
        long began = time.GetTimestamp();
        try
        {
            lease = await replica.Store!.OpenContentAsync(request, token);
            PeerContent? content = ToContent(lease, admitted);
            if (content is not null)
            {
                OnServed(replica, PeerOperation.Get, PeerError.None, began, bytes);
                (lease, admitted) = (null, null!);
            }

            return content;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            OnDefect(replica, e);
            return null;
        }
        finally
        {
            lease?.Dispose();
            admitted?.Dispose();
        }
    }

    /// <summary>Uncached content is left to the disk's threads, because sendfile would block a pool thread.</summary>
    private static PeerContent? ToContent(ContentLease lease, Admitted admitted) =>
        lease.Error != PeerError.None || !lease.MayBeCached || lease.Handle is not { } file
            ? null
            : new PeerContent(admitted.Holding(lease))
            {
                Properties = lease.Properties!,
                UserMetadata = lease.UserMetadata,
                File = file,
                FileOffset = lease.FileOffset,
                Length = lease.Length,
                RangeOffset = lease.RangeOffset,
                RangeLength = lease.RangeLength,
                BlockChecksums = lease.BlockChecksums,
            };

    /// <summary>
    /// Whether a read starts a download on an overloaded disk. The wire has no flag for that, but a chunk, or a block
    /// behind the first, is only read after the start.
    /// </summary>
    private static bool MayNotQueue(HostedReplica replica, GetBlobRequest request) =>
        request is { IsUnderWay: false, Offset: 0, Id.Kind: not BlobKind.Chunk }
        && replica.Disk is { } disk
        && replica.Host.Health.IsOverloadedBy(disk.ReadBacklog, replica.HasPeers);

    /// <summary>Serves what needs no wait for the device. Otherwise it withdraws the read and returns Busy.</summary>
    private async ValueTask<GetBlobResponse> GetCachedAsync(
        BlobStore store, GetBlobRequest request, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        using var withdrawal = new CancellationTokenSource();
        try
        {
            ValueTask<GetBlobResponse> read = store.GetAsync(request, withdrawal.Token);
            withdrawal.Cancel();
            return await read;
        }
        catch (OperationCanceledException)
        {
            metrics.Refused(PeerOperation.Get);
            return new GetBlobResponse(PeerError.Busy);
        }
    }

    private static int BytesOf(GetBlobRequest request) =>
        Math.Clamp(request.Length ?? BlobLimits.MaxContentBytes, 0, BlobLimits.MaxContentBytes);

    private Admitted AdmittedAs(BlobId id, long bytes) => new(admission, AdmissionGate.TenantOf(id), bytes);

    private async ValueTask<PeerError> PutLaterAsync(PutBlobRequest request, TimeSpan delay, CancellationToken token)
    {
        await Task.Delay(delay, time, token);
        return await PutNowAsync(request, token);
    }

    private ValueTask<PeerError> PutNowAsync(PutBlobRequest request, CancellationToken token) => ChangeAsync(
        request.Id, ReplicaOperation.Put, request.Content.Length, store => store.PutAsync(request, token));

    private async ValueTask<PeerError> ChangeAsync(
        BlobId id, ReplicaOperation operation, long bytes, Func<BlobStore, ValueTask<PeerError>> change)
    {
        HostedReplica? found = node.Hosted.Find(id.Partition);
        HostedReplica? replica = found;
        found?.EnterChange();
        PeerError error = Admit(id, operation, bytes, ref replica);
        if (replica is null)
        {
            found?.ExitChange();
            return error;
        }

        long began = time.GetTimestamp();
        Standing standing = StandingOf(replica, id);
        try
        {
            error = Vote(replica, id, await change(replica.Store!), standing);
            error = ReplicaLifeCycle.VoteChange(standing.State, operation, error);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            error = OnDefect(replica, e);
        }
        finally
        {
            replica.ExitChange();
            OnServed(replica, (PeerOperation)operation, error, began, bytes);
            admission.Exit(AdmissionGate.TenantOf(id), bytes);
        }

        return error;
    }

    /// <summary>A provisional replica may lack an undelete, except for the blobs that no client can undelete.</summary>
    private Standing StandingOf(HostedReplica replica, BlobId id)
    {
        ReplicaState state = replica.State;
        return new(
            !replica.IsCurrent || (replica.IsProvisional && id.Account != ObjectAccount)
                ? ReplicaState.Bootstrap
                : state,
            replication?.MayLack(id) == true);
    }

    /// <summary>
    /// Maps the store's <paramref name="error"/> to the node's response. It votes "not found" only if replication has
    /// not skipped the blob.
    /// </summary>
    private PeerError Vote(HostedReplica replica, BlobId id, PeerError error, Standing before)
    {
        PeerError vote = replica.Vote(error, before.State);
        return vote == PeerError.NotFound && (before.MayLack || replication?.MayLack(id) == true)
            ? PeerError.NotLevel
            : vote;
    }

    /// <summary>
    /// Admits a request, or returns an error and a null replica. An admitted request must exit the gate with the same
    /// byte count.
    /// </summary>
    private PeerError Admit(BlobId id, ReplicaOperation operation, long bytes, ref HostedReplica? replica)
    {
        if (replica is not { } hosted)
        {
            return PeerError.PartitionUnknown;
        }

        PeerError error = node.IsStopped ? PeerError.ReplicaUnavailable : hosted.Check(operation);
        bool hasContent = operation is ReplicaOperation.Put or ReplicaOperation.Get;
        if (error == PeerError.None && !admission.TryEnter(AdmissionGate.TenantOf(id), bytes, hasContent))
        {
            metrics.Refused((PeerOperation)operation);
            error = PeerError.Busy;
        }

        replica = error == PeerError.None ? hosted : null;
        return error;
    }

    private void OnServed(HostedReplica replica, PeerOperation operation, PeerError error, long began, long bytes)
    {
        TimeSpan elapsed = time.GetElapsedTime(began);
        replica.Host.Latency.Record(elapsed, bytes);
        if (replica.IsCurrent)
        {
            node.CountRequest();
        }

        if (metrics.TimesRequests)
        {
            metrics.Served(operation, error, elapsed);
        }
    }

    private void RepairIfDamaged(HostedReplica replica, BlobId id, PeerError error)
    {
        if (replica.Place.IsStaged && error is PeerError.Corrupt or PeerError.Unreadable)
        {
            Recoder?.RequestRepair(id);
        }
        else if (error == PeerError.Corrupt && replica.HasPeers)
        {
            replication?.RequestRepair(id);
        }
        else if (error == PeerError.Unreadable && replica.HasPeers)
        {
            replication?.RequestRepairOfUnread(id);
        }
    }

    private PeerError OnDefect(HostedReplica replica, Exception e)
    {
        if (e is InvariantViolationException)
        {
            replica.TakeOutOfService();
            Log.ReplicaOutOfService(logger, replica.Partition, e);
        }
        else
        {
            Log.RequestFailed(logger, replica.Partition, e);
        }

        return PeerError.Internal;
    }

    /// <summary>
    /// A replica's state when the store was queried. It may catch up or receive the blob before the response is sent.
    /// </summary>
    private readonly record struct Standing(ReplicaState State, bool MayLack);
}
