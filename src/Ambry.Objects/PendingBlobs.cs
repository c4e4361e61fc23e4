using System.Runtime.CompilerServices;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// Guards blobs that are stored but have no key yet. Such a blob looks like garbage, so its annotation holds a deadline
/// for the commit, and the orphan scan waits until well after it. Thread safe.
/// </summary>
internal sealed class PendingBlobs(
    IMetadataStore metadata, IBlobRouter router, ObjectClock clock, ILogger logger, ObjectStoreOptions options)
{
    // Set once, by whoever is first: all find the same.
    private StrongBox<Guid>? _storeId;

    /// <summary>What every blob of one write carries.</summary>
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
            NamedBefore = clock.Now() + options.PutDurationMax,
        };

    public static PutBlobOptions ToOptions(
        ObjectBlobMetadata blobMetadata, long? lengthBytes, Func<ObjectBlobMetadata> describe) =>
        new(ObjectStore.Account, ObjectStore.Container, default, lengthBytes)
        {
            ChunkMetadata = blobMetadata.ForChunk().Encode(),
            Describe = () => describe().Encode(),
        };

    /// <summary>Whether it is too late to name a blob. The caller discards it.</summary>
    public bool IsTooLate(ObjectBlobMetadata blobMetadata, BlobId blob)
    {
        if (clock.Now() < blobMetadata.NamedBefore)
        {
            return false;
        }

        Log.PutTookTooLong(logger, blob, options.PutDurationMax);
        return true;
    }

    /// <summary>
    /// A process that stood still between the last look at the clock and the naming may have named what an orphan scan
    /// took: its bytes are kept for a while after, so it is taken back.
    /// </summary>
    public async ValueTask RescueAsync(ObjectBlobMetadata blobMetadata, BlobId blob, MetadataError outcome)
    {
        if (outcome is not (MetadataError.None or MetadataError.Unavailable) || clock.Now() < blobMetadata.NamedBefore)
        {
            return;
        }

        var error = await router.UndeleteAsync(blob, CancellationToken.None);
        if (error is not (RouterError.None or RouterError.NotDeleted))
        {
            Log.LateNameUnsafe(logger, blob, error);
        }
    }

    /// <summary>Deletes a blob that no name was ever given to. A failure leaks it and is logged.</summary>
    public async ValueTask DiscardAsync(BlobId blob, DeleteScope scope)
    {
        var error = await router.DeleteAsync(blob, scope, CancellationToken.None);
        if (error is not (RouterError.None or RouterError.NotFound))
        {
            Log.BlobLeaked(logger, blob, error);
        }
    }

    private static VersionMode ToMode(VersioningMode mode) => mode switch
    {
        VersioningMode.Off => VersionMode.Off,
        VersioningMode.Enabled => VersionMode.On,
        VersioningMode.Suspended => VersionMode.Suspended,
        _ => VersionMode.Unknown,
    };

    /// <summary>Which mapping the name goes to; empty while that cannot be told: an orphan scan then keeps what is
    /// written, which is better than not to write.</summary>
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
