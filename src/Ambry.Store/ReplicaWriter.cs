using Ambry.Protocol;
using Ambry.Store.Records;

namespace Ambry.Store;

/// <summary>
/// Merges the records and content of other replicas into this store. It accepts any newer state, even where a client's
/// request would be refused. Thread safe.
/// </summary>
internal sealed class ReplicaWriter(
    StoreServices services,
    StoreLifecycle lifecycle,
    IndexedLog data,
    BlobAppender appender,
    BlobReader reader,
    StoreSeal seal)
{
    private long _overdueDeletes;

    public long OverdueDeletes => Interlocked.Read(ref _overdueDeletes);

    public ValueTask<PeerError> PutReplicatedAsync(
        PutBlobRequest request, ushort lifeVersion, CancellationToken token) => appender.ChangeAsync(
        request.Id,
        StoreOperations.Put,
        appender.Check(request),
        () => PutReplicatedLockedAsync(request, lifeVersion, token),
        token);

    public async ValueTask<PeerError> ApplyAsync(StoreEntry entry, CancellationToken token)
    {
        BlobChange change = default;
        PeerError error = await appender.ChangeAsync(
            entry.Id,
            StoreOperations.Apply,
            PeerError.None,
            async () => change = await ApplyLockedAsync(entry, token),
            token);
        if (error == PeerError.None && change.Record is DeleteRecord
            && (entry.OperationTime == DeleteBlobRequest.LongAgo
                || services.Clock.NowMillis - UnixMillis.From(entry.OperationTime)
                    > services.Options.DeletedRetention.TotalMilliseconds))
        {
            Interlocked.Increment(ref _overdueDeletes);
        }

        return error;
    }

    public ValueTask<PeerError> RepairAsync(PutBlobRequest request, CancellationToken token) => appender.ChangeAsync(
        request.Id, StoreOperations.Repair, appender.Check(request), () => RepairLockedAsync(request, token), token);

    public async ValueTask<PeerError> PreviewAsync(StoreEntry entry, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (!lifecycle.TryEnter())
        {
            return PeerError.ReplicaUnavailable;
        }

        try
        {
            BlobState? here = await data.FindStateAsync(entry.Id, token);
            if (entry.Kind == StoreRecordKind.Put && here?.Put is { } put
                && (put.SizeBytes != entry.SizeBytes || put.ContentCrc != entry.ContentCrc))
            {
                return PeerError.AlreadyExists;
            }

            return (await MergeAsync(here, entry, token)).Error;
        }
        catch (IOException fault)
        {
            return lifecycle.OnFault(fault);
        }
        finally
        {
            lifecycle.Exit();
        }
    }

    private async ValueTask<BlobChange> PutReplicatedLockedAsync(
        PutBlobRequest request, ushort lifeVersion, CancellationToken token)
    {
        BlobState? here = await data.FindStateAsync(request.Id, token);
        var there = new StoreEntry(
            Lsn: 0,
            request.Id,
            StoreRecordKind.Put,
            lifeVersion,
            request.Properties.CreatedAt,
            request.Properties.ExpiresAt,
            request.Content.Length,
            ContentCrc: 0);
        MergeDecision result = await MergeAsync(here, there, token);
        if (result.Error == PeerError.NotFound)
        {
            if (!seal.HasRoomForReplicated(request.Content.Length))
            {
                return PeerError.Full;
            }

            long expires = LifetimeRules.Later(here?.ExpiresAtMillis, UnixMillis.From(request.Properties.ExpiresAt));
            return new PutRecord(request, lifeVersion, expires);
        }

        if (result.Error is not PeerError.None and not PeerError.AlreadyUpdated)
        {
            return result.Error;
        }

        if (here?.Put is { } put && !RecordChecks.HasSameContent(put, request))
        {
            return PeerError.AlreadyExists;
        }

        return result.Error == PeerError.None ? RecordOf(result, there) : PeerError.None;
    }

    private async ValueTask<BlobChange> ApplyLockedAsync(StoreEntry entry, CancellationToken token)
    {
        MergeDecision result = await MergeAsync(await data.FindStateAsync(entry.Id, token), entry, token);
        return result.Error == PeerError.None ? RecordOf(result, entry) : result.Error;
    }

    private async ValueTask<BlobChange> RepairLockedAsync(PutBlobRequest request, CancellationToken token)
    {
        if (await data.FindStateAsync(request.Id, token) is not { Put: { } put, ExpiresAtMillis: { } expires } state)
        {
            return PeerError.NotFound;
        }

        // A PUT after the tombstone would undo the deletion.
        if (state.IsDeleted)
        {
            return PeerError.Deleted;
        }

        if (!RecordChecks.HasSameContent(put, request))
        {
            return PeerError.AlreadyExists;
        }

        PeerError error = await reader.VerifyAsync(request.Id, token);
        return error is PeerError.Corrupt or PeerError.Unreadable
            ? new PutRecord(request, state.LifeVersion, expires)
            : error;
    }

    private async ValueTask<MergeDecision> MergeAsync(BlobState? here, StoreEntry there, CancellationToken token)
    {
        // Erased content is normally past its retention, but the retention may have been raised since.
        bool hasContent = here is { } state
            && LifetimeRules.HasContent(state, services.Clock.NowMillis, services.RetentionOf(state.Newest))
            && !(state.IsDeleted && await reader.IsErasedAsync(there.Id, token));
        return LifetimeRules.Merge(here, hasContent, there);
    }

    private static NewRecord RecordOf(in MergeDecision result, in StoreEntry entry)
    {
        long time = UnixMillis.From(entry.OperationTime);
        ushort life = result.LifeVersion ?? entry.LifeVersion;
        return result.Kind == StoreRecordKind.Delete
            ? new DeleteRecord(new DeleteHead(entry.Id, life, result.DeletedAtMillis ?? time, result.ExpiresAtMillis))
            : new UpdateRecord(result.Kind, new UpdateHead(entry.Id, life, time, result.ExpiresAtMillis));
    }
}
