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

    public async ValueTask<PeerError> DeleteAsync(DeleteBlobRequest request, CancellationToken token)
    {
        PeerError error = await appender.ChangeAsync(
            request.Id, StoreOperations.Delete, PeerError.None, () => DeleteLockedAsync(request, token), token);
        if (error == PeerError.None && request.DeletedAt == DeleteBlobRequest.LongAgo)
        {
            Interlocked.Increment(ref _unretainedDeletes);
        }

        return error;
    }

    public ValueTask<PeerError> UpdateTtlAsync(UpdateTtlRequest request, CancellationToken token) =>
        appender.ChangeAsync(
            request.Id, StoreOperations.UpdateTtl, PeerError.None, () => UpdateTtlLockedAsync(request, token), token);

    public ValueTask<PeerError> UndeleteAsync(UndeleteBlobRequest request, CancellationToken token) =>
        appender.ChangeAsync(
            request.Id, StoreOperations.Undelete, PeerError.None, () => UndeleteLockedAsync(request, token), token);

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

    private async ValueTask<BlobChange> DeleteLockedAsync(DeleteBlobRequest request, CancellationToken token)
    {
        IndexEntry? newest = await data.Index.FindAsync(request.Id, kind: null, token);
        services.Deleted.OnDeleted(newest is { Kind: StoreRecordKind.Put } put ? put.SizeBytes : 0);
        return newest is not { } found ? PeerError.NotFound
            : found.Kind == StoreRecordKind.Delete ? PeerError.Deleted
            : new DeleteRecord(new DeleteHead(request.Id, found.LifeVersion, UnixMillis.From(request.DeletedAt)));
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

    private async ValueTask<BlobChange> UndeleteLockedAsync(UndeleteBlobRequest request, CancellationToken token)
    {
        if (await data.FindStateAsync(request.Id, token) is not { } state)
        {
            return PeerError.NotFound;
        }

        PeerError refused = LifetimeRules.CheckUndelete(
            state, services.Clock.NowMillis, services.RetentionOf(state.Newest));
        if (refused != PeerError.None)
        {
            return refused;
        }

        if (await reader.IsErasedAsync(request.Id, token) || state.ExpiresAtMillis is not { } expires)
        {
            return PeerError.NotFound;
        }

        ushort life = (ushort)(state.LifeVersion + 1);
        return new UpdateRecord(
            StoreRecordKind.Undelete,
            new UpdateHead(request.Id, life, UnixMillis.From(request.UndeletedAt), expires));
    }
}
