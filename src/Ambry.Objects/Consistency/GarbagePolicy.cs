using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Decides whether a blob is garbage. It is if its commit deadline has passed and the shard of its owning key reports,
/// at one moment, no reference to it, either direct or through a composite. That is final, because every new reference
/// derives from an existing one. A blob that cannot be decided is kept. One task at a time.
/// </summary>
internal sealed class GarbagePolicy(
    IMetadataStore metadataStore,
    IBlobRouter router,
    TimeProvider time,
    GarbageScanOptions options,
    MetadataIdentity identity)
{
    private const int OwningKeysMax = 64;
    private const int OwningKeyBlobsMax = 10_000;

    private readonly BlobFacts _facts = new(router);
    private readonly Dictionary<(uint Bucket, ObjectKey Key), KeyReferences> _owningKeys = [];
    private BusyKeys? _busyKeys;

    /// <param name="isFinal">Rereads all mutable state; used before a deletion.</param>
    public async ValueTask<ScannedBlob> DecideAsync(BlobListItem blob, bool isFinal, CancellationToken token)
    {
        if (blob.Id.Account != ObjectStore.Account || blob.Id.Container != ObjectStore.Container)
        {
            return Result(blob, GarbageScanResult.Foreign);
        }

        if (!IsOld(blob.CreatedAt))
        {
            return Result(blob, GarbageScanResult.Young);
        }

        var read = await router.GetPropertiesOfAnyFragmentAsync(blob.Id, token);
        if (read.Properties is not { } properties)
        {
            return Result(
                blob, read.Error == RouterError.NotFound ? GarbageScanResult.Gone : GarbageScanResult.BlobUnreadable);
        }

        if (!ObjectBlobMetadata.TryDecode(read.UserMetadata, out var blobMetadata) || blobMetadata is null)
        {
            return Result(blob, GarbageScanResult.Unannotated);
        }

        var result = WithoutAsking(blobMetadata, properties.CreatedAt)
            ?? await AskAsync(blob.Id, blobMetadata, isFinal, token);
        if (isFinal && result == GarbageScanResult.Orphan)
        {
            result = await ConfirmAsync(blobMetadata.StoreId, token);
        }

        return Result(blob, result, blobMetadata.BucketName) with
        {
            Generation = blobMetadata.StoreId,
            IsLocked = result == GarbageScanResult.OtherMapping
                && ObjectLock.Of(blobMetadata.Fields).Protects(new LockCheck(time.GetUtcNow()))
                && await AskAsync(blob.Id, blobMetadata, isFinal, token) != GarbageScanResult.Held,
        };
    }

    private static ScannedBlob Result(in BlobListItem blob, GarbageScanResult result, string bucket = "") =>
        new(blob.Id, blob.CreatedAt, blob.SizeBytes, result, bucket, Guid.Empty);

    private bool IsOld(DateTimeOffset createdAt) => time.GetUtcNow() - createdAt >= options.MinAge;

    private GarbageScanResult? WithoutAsking(ObjectBlobMetadata blobMetadata, DateTimeOffset createdAt)
    {
        if (blobMetadata.StoreId == Guid.Empty)
        {
            return GarbageScanResult.Unannotated;
        }

        bool isOwn = identity.Covers(blobMetadata.StoreId);
        bool isForced = !isOwn && createdAt < identity.BornAt
            && options.ForcedGenerations.Contains(blobMetadata.StoreId);
        return !isOwn && !isForced ? GarbageScanResult.OtherMapping
            : isOwn && createdAt < identity.BornAt ? GarbageScanResult.BeforeMapping
            : !IsOld(createdAt) || !IsPastDeadline(blobMetadata, time.GetUtcNow()) ? GarbageScanResult.Young
            : null;
    }

    /// <summary>Checked last: a metadata store that was rolled back meanwhile lacks the ids of later writers.</summary>
    private async ValueTask<GarbageScanResult> ConfirmAsync(Guid id, CancellationToken token)
    {
        try
        {
            if (options.IsAutomatic
                && (await StoreProvenance.ReadAsync(metadataStore, time.GetUtcNow(), token)).Withheld.Contains(id))
            {
                return GarbageScanResult.Withheld;
            }

            var now = await metadataStore.GetIdentityAsync(token);
            return now.Covers(id) || (now.BornAt == identity.BornAt && options.ForcedGenerations.Contains(id))
                ? GarbageScanResult.Orphan
                : GarbageScanResult.OtherMapping;
        }
        catch (IOException)
        {
            return GarbageScanResult.MappingUnavailable;
        }
    }

    private bool IsPastDeadline(ObjectBlobMetadata blobMetadata, DateTimeOffset now) =>
        blobMetadata.CommitDeadline + options.ClockSkewMax <= now;

    private async ValueTask<GarbageScanResult> AskAsync(
        BlobId blob, ObjectBlobMetadata blobMetadata, bool isFinal, CancellationToken token)
    {
        _busyKeys ??= new BusyKeys(metadataStore, _facts);
        if (!isFinal && await _busyKeys.IsReferencedAsync(blob, blobMetadata, token))
        {
            return GarbageScanResult.Held;
        }

        var bucket = new BucketId(blobMetadata.BucketId);
        var key = new ObjectKey(blobMetadata.Key);

        // Check direct references first: a blob moves from an upload or a key into a composite, never back.
        if (!blobMetadata.IsChunk)
        {
            var use = await metadataStore.FindUseAsync(bucket, key, blob, token);
            if (use.Error != MetadataError.None || use.Kind != BlobUse.Free)
            {
                return use.Error != MetadataError.None ? GarbageScanResult.MappingUnavailable
                    : use.Kind == BlobUse.Queued ? GarbageScanResult.Queued : GarbageScanResult.Held;
            }
        }

        // An append turns a whole object into a part too.
        return await AskCompositesAsync(blob, blobMetadata, isFinal, token);
    }

    private async ValueTask<GarbageScanResult> AskCompositesAsync(
        BlobId blob, ObjectBlobMetadata blobMetadata, bool isFinal, CancellationToken token)
    {
        var owningKey = await ReferencesOfAsync(blobMetadata, isFinal, token);
        if (owningKey.Error != MetadataError.None)
        {
            return GarbageScanResult.MappingUnavailable;
        }

        var search = new CompositeSearch(_facts);
        bool isUnknown = false;
        foreach (var composite in owningKey.Composites)
        {
            var found = await search.FindAsync(composite, blob, blobMetadata, token);
            if (found == Containment.Yes)
            {
                return GarbageScanResult.Held;
            }

            isUnknown |= found == Containment.Unknown;
        }

        return isUnknown ? GarbageScanResult.CompositeUnreadable : GarbageScanResult.Orphan;
    }

    /// <summary>
    /// The references at a key, queried once for many chunks of an object. The result is valid for all blobs whose
    /// commit deadline had passed by then.
    /// </summary>
    private async ValueTask<KeyReferences> ReferencesOfAsync(
        ObjectBlobMetadata blobMetadata, bool isFinal, CancellationToken token)
    {
        var at = (blobMetadata.BucketId, new ObjectKey(blobMetadata.Key));
        if (!isFinal && _owningKeys.TryGetValue(at, out var known) && IsPastDeadline(blobMetadata, known.AskedAt))
        {
            return known;
        }

        var askedAt = time.GetUtcNow();
        var referenceIds = await metadataStore.ListReferencesAsync(
            new BucketId(blobMetadata.BucketId), at.Item2, token);
        var owningKey = new KeyReferences(
            referenceIds.Error, askedAt, [.. referenceIds.Blobs.Where(blob => blob.Kind == BlobKind.Composite)]);
        if (_owningKeys.Count >= OwningKeysMax)
        {
            _owningKeys.Clear();
        }

        if (owningKey.Error == MetadataError.None && owningKey.Composites.Count <= OwningKeyBlobsMax)
        {
            _owningKeys[at] = owningKey;
        }

        return owningKey;
    }

    private sealed record KeyReferences(MetadataError Error, DateTimeOffset AskedAt, IReadOnlyList<BlobId> Composites);
}
