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
            : lifecycle.TryEnter() ? PeerError.None
            : PeerError.ReplicaUnavailable;
        if (error != PeerError.None)
        {
            return Counted(operation, error);
        }

        try
        {
            await blobLocks.EnterAsync(id);
            try
            {
                token.ThrowIfCancellationRequested();
                return Counted(operation, await change());
            }
            finally
            {
                blobLocks.Exit(id);
            }
        }
        catch (IOException fault)
        {
            return Counted(operation, lifecycle.OnFault(fault));
        }
        finally
        {
            lifecycle.Exit();
        }
    }

    public ValueTask<PeerError> AppendPutAsync(PutBlobRequest request, ushort lifeVersion, long expiresAtMillis)
    {
        var record = new PutRecord(request, lifeVersion, expiresAtMillis);
        return AppendAsync(record.ToAppend(data.Index), StoreOperations.Put, memory: record);
    }

    public ValueTask<PeerError> AppendDeleteAsync(DeleteHead head)
    {
        byte[] bytes = new byte[head.Length];
        head.Write(bytes);
        var record = new LogAppend(
            (byte)StoreRecordKind.Delete, bytes, Durable: new DeleteObserver(data.Index, head));
        return AppendAsync(record, StoreOperations.Delete);
    }

    public ValueTask<PeerError> AppendUpdateAsync(StoreRecordKind kind, UpdateHead head)
    {
        byte[] bytes = new byte[UpdateHead.EncodedLength];
        head.Write(bytes);
        var record = new LogAppend((byte)kind, bytes, Durable: new UpdateObserver(data.Index, kind, head));
        return AppendAsync(
            record, kind == StoreRecordKind.Undelete ? StoreOperations.Undelete : StoreOperations.UpdateTtl);
    }

    private PeerError Counted(string operation, PeerError error)
    {
        if (error != PeerError.None)
        {
            services.Metrics.Failed(services.Disk, operation, error);
        }

        return error;
    }

    /// <param name="memory">The owner of the record's pooled memory, which this method disposes.</param>
    private async ValueTask<PeerError> AppendAsync(LogAppend record, string operation, IDisposable? memory = null)
    {
        using IDisposable? owned = memory;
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
