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
        if (request.Fragment != services.Options.Fragment)
        {
            // The sender has another cluster map.
            return PeerError.ReplicaUnavailable;
        }

        if (request.Content.Length > BlobLimits.MaxContentBytes
            || request.UserMetadata.Length > BlobLimits.MaxStoredMetadataBytes(request.Fragment is not null)
            || request.Content.Length + request.UserMetadata.Length + SegmentOverheadBytes
                > services.Options.SegmentBytes)
        {
            return PeerError.TooLarge;
        }

        return request.Properties.SizeBytes == request.Content.Length ? PeerError.None : PeerError.BadRequest;
    }

    /// <summary>Decides a change under the blob's lock, and appends its record before it releases the lock.</summary>
    /// <param name="invalid">The result of validating the request. An error skips the change.</param>
    public async ValueTask<PeerError> ChangeAsync(
        BlobId id,
        string operation,
        PeerError invalid,
        Func<ValueTask<BlobChange>> decide,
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
                (error, NewRecord? decided) = await decide();
                using NewRecord? record = decided;
                if (record is not null && (error = await data.MakeRoomInIndexAsync()) == PeerError.None)
                {
                    long began = services.Time.GetTimestamp();
                    await data.Log.AppendAsync(record.ToAppend(data.Index), CancellationToken.None);
                    OnAppended(record, began);
                }

                return Counted(operation, error);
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

    private PeerError Counted(string operation, PeerError error)
    {
        if (error != PeerError.None)
        {
            services.Metrics.Failed(services.Disk, operation, error);
        }

        return error;
    }

    private void OnAppended(NewRecord record, long began)
    {
        lifecycle.OnChanged();
        if (record.ContentBytes > 0)
        {
            // Only content proves that there is room again: a short record fits where content does not.
            lifecycle.OnRoom();
        }

        TimeSpan elapsed = services.Time.GetElapsedTime(began);
        services.Metrics.Appended(services.Disk, record.Operation, elapsed, record.ContentBytes);
    }
}

/// <summary>What a change needs: a record to append, or only an answer.</summary>
internal readonly record struct BlobChange(PeerError Answer, NewRecord? Record)
{
    public static implicit operator BlobChange(PeerError answer) => new(answer, null);

    public static implicit operator BlobChange(NewRecord record) => new(PeerError.None, record);
}
