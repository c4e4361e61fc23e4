using Ambry.Metadata;
using Ambry.Metadata.Search;
using Ambry.Objects.Encryption;
using Ambry.Objects.Losses;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>Finds, lists and opens objects and their versions. Changes nothing; thread safe.</summary>
internal sealed class ObjectReads(IMetadataStore metadata, IBlobRouter router, ILogger logger)
{
    public FailedReads Failed { get; } = new();

    public async ValueTask<Outcome<StoredObject>> FindObjectAsync(
        ObjectPath path, string? versionId, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(path.Bucket, token);
        if (bucket is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var key = new ObjectKey(path.Key);
        if (versionId is null)
        {
            return StoredObject.OutcomeOf(path, bucket, await metadata.FindObjectAsync(bucket, key, token));
        }

        return await FindVersionAsync(bucket, key, versionId, token) is { } found
            ? StoredObject.OutcomeOf(path, bucket, found)
            : ObjectError.InvalidVersionId;
    }

    /// <inheritdoc cref="VersionLookup.FindAsync"/>
    public ValueTask<ObjectResult?> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, string versionId, CancellationToken token) =>
        VersionLookup.FindAsync(metadata, bucket, key, versionId, token);

    public async ValueTask<Outcome<ObjectReader>> OpenReadAsync(
        StoredObject source, long offset, long length, CancellationToken token)
    {
        Invariant.Check(source.Version.IsEncrypted() == source.DataKey is not null);
        EncryptedRange? range = source.DataKey is null ? null : EncryptedRange.Of(source.Version, offset, length);
        if (range is not null)
        {
            (offset, length) = (range.First.StoredOffset, range.StoredLength);
        }

        if (source.Peer is { } peer)
        {
            return ReaderOf(peer.Open(offset, length), range, source);
        }

        // The version existed when it was looked up; a blob that was replaced since then stays readable.
        var opened = await router.OpenReadAsync(
            source.Version.Blob.Id, offset, length, ReadScope.IncludeDeleted, token);
        if (opened.Reader is null)
        {
            if (opened.Error == RouterError.NotFound && !await IsThereAsync(source, token))
            {
                // The version was replaced and its blob purged meanwhile. A retry gets the current version.
                return ObjectError.Unavailable;
            }

            var error = ObjectErrorMap.From(opened.Error);
            if (error is ObjectError.Corrupt or ObjectError.Internal)
            {
                Log.BlobUnreadable(logger, source.Version.Blob.Id, opened.Error);
                Failed.Note(source, opened.Error);
            }

            return error;
        }

        return ReaderOf(Failed.Watch(opened.Reader, source, length), range, source);
    }

    public async ValueTask<Outcome<ListPage>> ListObjectsAsync(
        BucketRef bucket, ListQuery query, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        if (record is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var page = await metadata.ListObjectsAsync(record, query, token);
        return page.Error == MetadataError.None ? page : ObjectErrorMap.From(page.Error);
    }

    public async ValueTask<Outcome<SearchedRange>> SearchAsync(
        BucketRef bucket, SearchStep step, CancellationToken token)
    {
        if (await metadata.FindRecordAsync(bucket, token) is not { } record)
        {
            return ObjectError.NoSuchBucket;
        }

        var found = await metadata.SearchAsync(record, step, token);
        return found.Range is { } range ? range : ObjectErrorMap.From(found.Error);
    }

    public async ValueTask<Outcome<VersionListPage>> ListVersionsAsync(
        BucketRef bucket, VersionListQuery query, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        if (record is null)
        {
            return ObjectError.NoSuchBucket;
        }

        if (query is { VersionIdMarker: { } id, KeyMarker.IsEmpty: false }
            && record.HasSetting(BucketSettingNames.Imported))
        {
            var found = await metadata.FindImportedAsync(record, new ObjectKey(query.KeyMarker), id, token);
            if (found.Error is not (MetadataError.None or MetadataError.NoSuchVersion))
            {
                return ObjectErrorMap.From(found.Error);
            }

            // A source's id has no place once its version is gone. The key is listed again, so that none is missed.
            var marker = found.Version is null ? query.VersionMarker : VersionRef.Of(found.Version);
            query = query with { VersionMarker = marker ?? VersionOrder.AboveAll };
        }

        var page = await metadata.ListVersionsAsync(record, query, token);
        return page.Error == MetadataError.None ? page : ObjectErrorMap.From(page.Error);
    }

    private static ObjectReader ReaderOf(IBlobReader stored, EncryptedRange? range, StoredObject source) =>
        range is null ? ObjectReader.Of(stored) : new DecryptingReader(stored, range, source.DataKey!);

    private async ValueTask<bool> IsThereAsync(StoredObject source, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(source.Path.Bucket, token);
        if (bucket is null)
        {
            return false;
        }

        var found = await metadata.FindVersionAsync(
            bucket, new ObjectKey(source.Path.Key), VersionRef.Of(source.Version), token);
        return found.Version?.Blob.Id == source.Version.Blob.Id;
    }
}
