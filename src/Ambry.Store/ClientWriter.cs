using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store;

/// <summary>Decides the changes that clients request: put, delete, TTL update and undelete. Thread safe.</summary>
internal sealed class ClientWriter(
    StoreServices services, IndexedLog data, BlobAppender appender, BlobReader reader, StoreSeal seal)
{
    private long _unretainedDeletes;

    public long UnretainedDeletes => Interlocked.Read(ref _unretainedDeletes);

    public ValueTask<PeerError> PutAsync(PutBlobRequest request, CancellationToken token) =>
        appender.ChangeAsync(
            request.Id, StoreOperations.Put, appender.Check(request), () => PutLockedAsync(request, token), token);

    public async ValueTask<PeerError> DeleteAsync(DeleteBlobRequest request, CancellationToken token) =>
        (await ChangeLifeAsync(new(request.Id, IsUndelete: false, request.DeletedAt), token)).Error;

    public ValueTask<PeerError> UpdateTtlAsync(UpdateTtlRequest request, CancellationToken token) =>
        appender.ChangeAsync(
            request.Id, StoreOperations.UpdateTtl, PeerError.None, () => UpdateTtlLockedAsync(request, token), token);

    public async ValueTask<PeerError> UndeleteAsync(UndeleteBlobRequest request, CancellationToken token) =>
        (await ChangeLifeAsync(new(request.Id, IsUndelete: true, request.UndeletedAt), token)).Error;

    public async ValueTask<LifeChangeResponse> ChangeLifeAsync(LifeChangeRequest request, CancellationToken token)
    {
        ushort? life = null;
        string operation = request.IsUndelete ? StoreOperations.Undelete : StoreOperations.Delete;
        PeerError error = await appender.ChangeAsync(request.Id, operation, PeerError.None, DecideAsync, token);
        if (error == PeerError.None && !request.IsUndelete && request.ChangedAt == DeleteBlobRequest.LongAgo)
        {
            Interlocked.Increment(ref _unretainedDeletes);
        }

        return new(error, error is PeerError.None or PeerError.Deleted or PeerError.NotDeleted ? life : null);

        async ValueTask<BlobChange> DecideAsync()
        {
            (BlobChange change, life) = request.IsUndelete
                ? await UndeleteLockedAsync(request, token)
                : await DeleteLockedAsync(request, token);
            return change;
        }
    }

    private async ValueTask<BlobChange> PutLockedAsync(PutBlobRequest request, CancellationToken token)
    {
        IndexEntry? found = request.IsOnlyCopy
            ? data.Index.FindInMemory(request.Id)
            : await data.Index.FindAsync(request.Id, kind: null, token);
        if (found is { } newest)
        {
            return await CompareAsync(newest, request, token);
        }

        return seal.Refresh()
            ? PeerError.PartitionReadOnly
            : new PutRecord(request, lifeVersion: 0, UnixMillis.From(request.Properties.ExpiresAt));
    }

    /// <summary>Handles a second put of an id. The same bytes are a retry; other bytes are a collision.</summary>
    private async ValueTask<PeerError> CompareAsync(
        IndexEntry newest, PutBlobRequest request, CancellationToken token)
    {
        if (newest.Kind == StoreRecordKind.Delete)
        {
            return PeerError.Deleted;
        }

        IndexEntry? put = newest.Kind == StoreRecordKind.Put
            ? newest
            : await data.Index.FindAsync(request.Id, StoreRecordKind.Put, token);

        // An update record outlives its PUT only if the blob has expired.
        return put is not { } held ? PeerError.Expired
            : RecordChecks.HasSameContent(held, request) ? PeerError.None : PeerError.AlreadyExists;
    }

    private async ValueTask<(BlobChange Change, ushort? Life)> DeleteLockedAsync(
        LifeChangeRequest request, CancellationToken token)
    {
        IndexEntry? newest = await data.Index.FindAsync(request.Id, kind: null, token);
        if (request.IsConditional && newest is { Kind: not StoreRecordKind.Delete } live
            && live.LifeVersion > request.LifeVersionMin)
        {
            return (PeerError.NotDeleted, live.LifeVersion);
        }

        services.Deleted.OnDeleted(newest is { Kind: StoreRecordKind.Put } put ? put.SizeBytes : 0);
        if (newest is not { } found)
        {
            return (PeerError.NotFound, null);
        }

        ushort life = Math.Max(found.LifeVersion, request.LifeVersionMin);
        var head = new DeleteHead(request.Id, life, UnixMillis.From(request.ChangedAt));
        if (found.Kind != StoreRecordKind.Delete)
        {
            return (new DeleteRecord(head), life);
        }

        // Compaction drops the superseded tombstone, so the new one takes over its expiry.
        return life == found.LifeVersion
            ? (PeerError.Deleted, life)
            : (new DeleteRecord(head with { ExpiresAtMillis = found.ExpiresAtMillis }), life);
    }

    private async ValueTask<BlobChange> UpdateTtlLockedAsync(UpdateTtlRequest request, CancellationToken token)
    {
        if (await data.Index.FindAsync(request.Id, kind: null, token) is not { } newest)
        {
            return PeerError.NotFound;
        }

        long expires = UnixMillis.From(request.ExpiresAt);
        PeerError refused = LifetimeRules.CheckTtlUpdate(
            newest, expires, services.Clock.NowMillis, services.Options.TtlUpdateBuffer);
        return refused != PeerError.None
            ? refused
            : new UpdateRecord(
                StoreRecordKind.TtlUpdate,
                new UpdateHead(request.Id, newest.LifeVersion, UnixMillis.From(request.UpdatedAt), expires));
    }

    private async ValueTask<(BlobChange Change, ushort? Life)> UndeleteLockedAsync(
        LifeChangeRequest request, CancellationToken token)
    {
        if (await data.FindStateAsync(request.Id, token) is not { } state)
        {
            return (PeerError.NotFound, null);
        }

        PeerError refused = LifetimeRules.CheckUndelete(
            state, services.Clock.NowMillis, services.RetentionOf(state.Newest));
        if (refused == PeerError.NotDeleted && request.LifeVersionMin > 0 && state.Put is not null)
        {
            // The life version shows whether this replica is live because it has missed the delete.
            if (state.LifeVersion >= request.LifeVersionMin)
            {
                return (PeerError.None, state.LifeVersion);
            }
        }
        else if (refused != PeerError.None)
        {
            return (refused, state.LifeVersion);
        }

        if (await reader.IsErasedAsync(request.Id, token) || state.ExpiresAtMillis is not { } expires)
        {
            return (PeerError.NotFound, null);
        }

        if (request.IsConditional && state.LifeVersion >= request.LifeVersionMin)
        {
            return (PeerError.Deleted, state.LifeVersion);
        }

        ushort life = Math.Max((ushort)(state.LifeVersion + 1), request.LifeVersionMin);
        var head = new UpdateHead(request.Id, life, UnixMillis.From(request.ChangedAt), expires);
        return (new UpdateRecord(StoreRecordKind.Undelete, head), life);
    }
}
