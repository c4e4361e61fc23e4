using System.Runtime.CompilerServices;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// Guards blobs that are stored but have no key yet. Such a blob looks like garbage, so its metadata holds a deadline
/// for the commit, and the garbage scan waits until well after it. Thread safe.
/// </summary>
internal sealed class PendingBlobs(
    IMetadataStore metadata, IBlobRouter router, ObjectClock clock, ILogger logger, ObjectStoreOptions options)
{
    // Set once, by the first caller; all callers find the same value.
    private StrongBox<Guid>? _storeId;

    /// <summary>Creates the metadata that all blobs of one write share.</summary>
    public async ValueTask<ObjectBlobMetadata> BeginAsync(
        BucketRecord bucket, ObjectKey key, string owner, Guid referenceId, CancellationToken token) => new()
        {
            BucketId = bucket.Id.Value,
            BucketName = bucket.Name,
            BucketCreatedAt = bucket.CreatedAt,
            BucketRegion = bucket.Region,
            Key = key.Bytes,
            Owner = owner,
            ReferenceId = referenceId,
            StoreId = await FindStoreIdAsync(token),
            Mode = ToMode(bucket.Versioning),
            CommitDeadline = clock.Now() + options.PutDurationMax,
        };

    public static PutBlobOptions ToOptions(
        ObjectBlobMetadata blobMetadata, long? lengthBytes, Func<ObjectBlobMetadata> describe, BlobPlacement tier) =>
        new(ObjectStore.Account, ObjectStore.Container, default, lengthBytes)
        {
            Placement = tier,
            DescribeChunks = () => blobMetadata.ForChunk().Encode(),
            Describe = () => describe().Encode(),
        };

    /// <summary>Whether a blob's commit deadline has passed. If so, the caller discards it.</summary>
    public bool IsTooLate(ObjectBlobMetadata blobMetadata, BlobId blob)
    {
        if (clock.Now() < blobMetadata.CommitDeadline)
        {
            return false;
        }

        Log.PutTookTooLong(logger, blob, options.PutDurationMax);
        return true;
    }

    /// <summary>
    /// If the process paused between the deadline check and the commit, the garbage scan may have deleted the blob.
    /// Deleted bytes are retained for a while, so this undeletes it. On a filling disk that may be only a minute.
    /// </summary>
    /// <returns>The outcome of the commit, or Unavailable if the content may be lost: the client must write again.
    /// </returns>
    public async ValueTask<MetadataError> RescueAsync(
        ObjectBlobMetadata blobMetadata, BlobId blob, MetadataError outcome)
    {
        if (outcome.HadNoEffect() || clock.Now() < blobMetadata.CommitDeadline)
        {
            return outcome;
        }

        var error = await router.UndeleteAsync(blob, CancellationToken.None);
        if (error is RouterError.None or RouterError.NotDeleted)
        {
            return outcome;
        }

        Log.LateNameUnsafe(logger, blob, error);
        return MetadataError.Unavailable;
    }

    /// <inheritdoc cref="RescueAsync(ObjectBlobMetadata, BlobId, MetadataError)"/>
    public async ValueTask<ObjectResult> RescueAsync(ObjectBlobMetadata blobMetadata, BlobId blob, ObjectResult result)
    {
        var outcome = await RescueAsync(blobMetadata, blob, result.Error);
        return outcome == result.Error ? result : new ObjectResult(outcome, Version: null);
    }

    /// <summary>Deletes a blob that was never committed. A failure leaks it and is logged.</summary>
    public async ValueTask DiscardAsync(BlobId blob, DeleteScope scope)
    {
        var error = await router.DeleteAsync(blob, scope, CancellationToken.None);
        if (error is not (RouterError.None or RouterError.NotFound))
        {
            Log.BlobLeaked(logger, blob, error);
        }
    }

    /// <summary>
    /// The bucket's record after a body, which may have taken hours. If the bucket is gone, the commit reports that.
    /// </summary>
    public async ValueTask<BucketRecord> FindBucketAgainAsync(BucketRecord bucket, BlobId blob) =>
        await DiscardOnFaultAsync(blob, metadata.FindRecordAsync(bucket.Ref, CancellationToken.None)) ?? bucket;

    /// <summary>Awaits a step before the commit of a blob, and deletes the blob if the step throws.</summary>
    public async ValueTask<T> DiscardOnFaultAsync<T>(BlobId blob, ValueTask<T> step)
    {
        bool isDone = false;
        try
        {
            var result = await step;
            isDone = true;
            return result;
        }
        finally
        {
            if (!isDone)
            {
                await DiscardAsync(blob, DeleteScope.Unused);
            }
        }
    }

    private static VersionMode ToMode(VersioningMode mode) => mode switch
    {
        VersioningMode.Off => VersionMode.Off,
        VersioningMode.Enabled => VersionMode.On,
        VersioningMode.Suspended => VersionMode.Suspended,
        _ => VersionMode.Unknown,
    };

    /// <summary>
    /// The metadata store's id, or empty if it is unavailable. The garbage scan then never deletes the blob, which is
    /// better than failing the write.
    /// </summary>
    private async ValueTask<Guid> FindStoreIdAsync(CancellationToken token)
    {
        if (_storeId is { } known)
        {
            return known.Value;
        }

        try
        {
            var identity = await metadata.GetIdentityAsync(token);
            _storeId = new StrongBox<Guid>(identity.Id);
            return identity.Id;
        }
        catch (IOException fault)
        {
            Log.MetadataUnknown(logger, fault.Message);
            return Guid.Empty;
        }
    }
}
