using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Records;

namespace Ambry.Store;

/// <summary>
/// Runs the changes of each blob one at a time and appends their records. <see cref="ClientWriter"/> and <see
/// cref="ReplicaWriter"/> decide which record a change needs. Thread safe.
/// </summary>
internal sealed class BlobAppender(
    StoreServices services, StoreLifecycle lifecycle, IndexedLog data, PendingTable blobLocks)
{
    // An upper bound for the segment header, record header, properties and block checksums around one blob.
    private const int SegmentOverheadBytes = 4096;

    public PeerError Check(PutBlobRequest request)
    {
        if (request.Content.Length > BlobLimits.MaxContentBytes
            || request.UserMetadata.Length > BlobLimits.MaxUserMetadataBytes
            || request.Content.Length + request.UserMetadata.Length + SegmentOverheadBytes
                > services.Options.SegmentBytes)
        {
            return PeerError.TooLarge;
        }

        return request.Properties.SizeBytes == request.Content.Length ? PeerError.None : PeerError.BadRequest;
    }

    /// <summary>Runs a change under the blob's lock. The change appends at most one record, as its last step.</summary>
    /// <param name="invalid">The result of validating the request. An error skips the change.</param>
    public async ValueTask<PeerError> ChangeAsync(
        BlobId id,
        string operation,
        PeerError invalid,
        Func<ValueTask<PeerError>> change,
        CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        PeerError error = invalid != PeerError.None ? invalid
            : id.Partition != services.Options.PartitionId ? PeerError.BadRequest
            : await ChangeAsync(id, change, token);
        if (error != PeerError.None)
        {
            services.Metrics.Failed(services.Disk, operation, error);
        }

        return error;
    }

    public async ValueTask<PeerError> AppendPutAsync(
        PutBlobRequest request, ushort lifeVersion, long expiresAtMillis)
    {
        using var record = new PutRecord(request, lifeVersion, expiresAtMillis);
        return await AppendAsync(record.ToAppend(data.Index), StoreOperations.Put);
    }

    public async ValueTask<PeerError> AppendDeleteAsync(DeleteHead head)
    {
        byte[] bytes = new byte[head.Length];
        head.Write(bytes);
        var record = new LogAppend(
            (byte)StoreRecordKind.Delete, bytes, Durable: new DeleteObserver(data.Index, head));
        return await AppendAsync(record, StoreOperations.Delete);
    }

    public async ValueTask<PeerError> AppendUpdateAsync(StoreRecordKind kind, UpdateHead head)
    {
        byte[] bytes = new byte[UpdateHead.EncodedLength];
        head.Write(bytes);
        var record = new LogAppend((byte)kind, bytes, Durable: new UpdateObserver(data.Index, kind, head));
        return await AppendAsync(
            record, kind == StoreRecordKind.Undelete ? StoreOperations.Undelete : StoreOperations.UpdateTtl);
    }

    private async ValueTask<PeerError> ChangeAsync(
        BlobId id, Func<ValueTask<PeerError>> change, CancellationToken token)
    {
        if (!lifecycle.TryEnter())
        {
            return PeerError.ReplicaUnavailable;
        }

        try
        {
            await blobLocks.EnterAsync(id);
            try
            {
                token.ThrowIfCancellationRequested();
                return await change();
            }
            finally
            {
                blobLocks.Exit(id);
            }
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

    private async ValueTask<PeerError> AppendAsync(LogAppend record, string operation)
    {
        PeerError room = await data.MakeRoomInIndexAsync();
        if (room != PeerError.None)
        {
            return room;
        }

        long began = services.Time.GetTimestamp();
        await data.Log.AppendAsync(record, CancellationToken.None);
        if (record.Part3.Length > 0)
        {
            // Only content proves that there is room again: a short record fits where content does not.
            lifecycle.OnRoom();
        }

        services.Metrics.Appended(services.Disk, operation, services.Time.GetElapsedTime(began), record.Part3.Length);
        return PeerError.None;
    }
}
