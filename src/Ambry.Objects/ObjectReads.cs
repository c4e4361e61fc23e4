using Ambry.Metadata;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>Finds, lists and opens objects and their versions. Changes nothing; thread safe.</summary>
internal sealed class ObjectReads(IMetadataStore metadata, IBlobRouter router, ILogger logger)
{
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
            return VersionTranslation.ToOutcome(path, bucket, await metadata.FindObjectAsync(bucket, key, token));
        }

        return VersionIds.TryParse(versionId, out var name)
            ? VersionTranslation.ToOutcome(path, bucket, await FindVersionAsync(bucket, key, name, token))
            : ObjectError.InvalidVersionId;
    }

    public async ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionName name, CancellationToken token)
    {
        var found = await metadata.FindVersionAsync(bucket, key, name.Version, token);
        return found.Entry is null || name.Names(found.Entry)
            ? found
            : new ObjectResult(MetadataError.NoSuchVersion, null);
    }

    public async ValueTask<Outcome<ObjectReader>> OpenReadAsync(
        StoredObject source, long offset, long length, CancellationToken token)
    {
        // The version existed when it was looked up; a blob that was replaced since then stays readable.
        var opened = await router.OpenReadAsync(
            source.Entry.Handle.Id, offset, length, ReadScope.IncludeDeleted, token);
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
                Log.BlobUnreadable(logger, source.Entry.Handle.Id, opened.Error);
            }

            return error;
        }

        return new ObjectReader(opened.Reader);
    }

    public async ValueTask<Outcome<ObjectListing>> ListObjectsAsync(
        BucketRef bucket, ListRequest request, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        if (record is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var query = new ListQuery(request.Prefix, request.Delimiter, request.After, request.MaxItems);
        var page = await metadata.ListObjectsAsync(record, query, token);
        if (page.Error != MetadataError.None)
        {
            return ObjectErrorMap.From(page.Error);
        }

        var items = page.Items.Select(item => new ObjectListItem(
            item.Key,
            item.Entry is { } entry
                ? VersionTranslation.ToStored(new ObjectPath(bucket, item.Key), record, entry, isListed: true)
                : null));
        return new ObjectListing([.. items], page.IsTruncated);
    }

    public async ValueTask<Outcome<VersionListing>> ListVersionsAsync(
        BucketRef bucket, ListVersionsRequest request, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        if (record is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var marker = default(VersionName);
        if (request.VersionIdMarker is not null && !VersionIds.TryParse(request.VersionIdMarker, out marker))
        {
            return ObjectError.InvalidVersionId;
        }

        var query = new VersionListQuery(
            request.Prefix,
            request.Delimiter,
            request.KeyMarker,
            request.VersionIdMarker is null ? null : marker.Version,
            request.MaxItems);
        var page = await metadata.ListVersionsAsync(record, query, token);
        if (page.Error != MetadataError.None)
        {
            return ObjectErrorMap.From(page.Error);
        }

        var items = page.Items.Select(item => new ObjectVersionListItem(
            item.Key,
            item.Entry is { } entry
                ? VersionTranslation.ToStored(new ObjectPath(bucket, item.Key), record, entry)
                : null,
            item.IsLatest));
        return new VersionListing([.. items], page.IsTruncated);
    }

    private async ValueTask<bool> IsThereAsync(StoredObject source, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(source.Path.Bucket, token);
        if (bucket is null)
        {
            return false;
        }

        var found = await metadata.FindVersionAsync(
            bucket, new ObjectKey(source.Path.Key), VersionRef.Of(source.Entry), token);
        return found.Entry?.Handle.Id == source.Entry.Handle.Id;
    }
}
