using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Search;
using Ambry.Objects;

namespace Ambry.Import.Fallback;

/// <summary>
/// The object store of a gateway. In a bucket that falls back to a source, it first brings here what an operation
/// depends on, and marks a key before a version of it is removed or changed. A write needs no mark, because imported
/// versions go below it. All other buckets pass through. Thread safe.
/// </summary>
internal sealed partial class FallbackStore : IObjectStore, IAsyncDisposable
{
    private readonly ImportServices _services;
    private readonly ObjectStore _store;
    private readonly ShardedMetadataStore _metadata;
    private readonly FallbackSources _sources;
    private readonly Pulls _pulls;
    private readonly FallbackKeys _keys;
    private readonly UndoCopies _undo;

    public FallbackStore(ImportServices services)
    {
        _misreads = services.Misreads;
        (_services, _store, _metadata) = (services, services.Store, services.Metadata);
        (_sources, _pulls) = (new FallbackSources(services), new Pulls(services.Time));
        (_keys, _undo) = (new FallbackKeys(services, _pulls), new UndoCopies(services, _sources, _pulls));
    }

    public ValueTask<Outcome<StoredObject>> FindObjectAsync(
        ObjectPath path, string? versionId, CancellationToken token) =>
        FindAsync(path, versionId, mayStream: false, token);

    public ValueTask<Outcome<StoredObject>> FindForReadAsync(
        ObjectPath path, string? versionId, CancellationToken token) =>
        FindAsync(path, versionId, mayStream: true, token);

    public ValueTask<Outcome<ObjectReader>> OpenReadAsync(
        StoredObject source, long offset, long length, CancellationToken token) => FallbackKeys.IsRemote(source)
        ? OpenRemoteAsync(source, offset, length, token)
        : _misreads.IsGuarding ? OpenCheckedAsync(source, offset, length, token)
        : _store.OpenReadAsync(source, offset, length, token);

    public async ValueTask<Outcome<ListPage>> ListObjectsAsync(
        BucketRef bucket, ListQuery query, CancellationToken token) => await OpenAsync(bucket, token) is { } copier
        ? await _keys.CountAsync(ListAsync(copier, listing => listing.ListObjectsAsync(query), token))
        : await _store.ListObjectsAsync(bucket, query, token);

    public async ValueTask<Outcome<SearchedRange>> SearchAsync(
        BucketRef bucket, SearchStep step, CancellationToken token) => await FindFallingBackAsync(bucket, token) is null
        ? await _store.SearchAsync(bucket, step, token)
        : ObjectError.NotUpgraded;

    public async ValueTask<Outcome<VersionListPage>> ListVersionsAsync(
        BucketRef bucket, VersionListQuery query, CancellationToken token) =>
        await OpenAsync(bucket, token) is { } copier
            ? await _keys.CountAsync(ListAsync(copier, listing => listing.ListVersionsAsync(query), token))
            : await _store.ListVersionsAsync(bucket, query, token);

    public ValueTask<Outcome<StoredObject>> PutObjectAsync(
        ObjectPath path, PutObjectRequest request, CancellationToken token) =>
        WithCurrentAsync(path, request.Condition, () => _store.PutObjectAsync(path, request, token), token);

    public ValueTask<Outcome<StoredObject>> CompleteUploadAsync(
        ObjectPath path, string uploadId, CompleteUploadRequest request, CancellationToken token) =>
        WithCurrentAsync(
            path, request.Condition, () => _store.CompleteUploadAsync(path, uploadId, request, token), token);

    public async ValueTask<Outcome<StoredObject>> CopyObjectAsync(
        ObjectPath source,
        string? sourceVersionId,
        ObjectPath target,
        Func<StoredObject, CopyObjectRequest> decide,
        CancellationToken token)
    {
        await RequireRightAsync(source, sourceVersionId, token);
        if (await OpenAsync(source.Bucket, token) is null && await OpenAsync(target.Bucket, token) is null)
        {
            return await _store.CopyObjectAsync(source, sourceVersionId, target, decide, token);
        }

        Outcome<StoredObject> found = await FindObjectAsync(source, sourceVersionId, token);
        return found.Error != ObjectError.None ? found : await WithCurrentAsync(
            target,
            decide(found.Value!).Condition,
            () => _store.CopyObjectAsync(source, sourceVersionId, target, decide, token),
            token);
    }

    public async ValueTask<Outcome<StoredObject>> RenameObjectAsync(
        ObjectPath source, ObjectPath target, RenameObjectRequest request, CancellationToken token)
    {
        await RequireRightAsync(source, versionId: null, token);
        await TakeOverAsync(source, token);
        await TakeOverAsync(target, token);
        return await _store.RenameObjectAsync(source, target, request, token);
    }

    public async ValueTask<Outcome<StoredObject>> DeleteObjectAsync(
        ObjectPath path, DeleteObjectRequest request, CancellationToken token)
    {
        try
        {
            return await (await OpenAsync(path.Bucket, token) is { } copier
                ? DeleteAsync(copier, path, request, token)
                : _store.DeleteObjectAsync(path, request, token));
        }
        catch (StoreException fault) when (fault.Error == ObjectError.InsufficientCapacity)
        {
            return fault.Error;
        }
        catch (SourceException)
        {
            // An exception would also fail the other keys of a batch.
            return ObjectError.Unavailable;
        }
    }

    public async ValueTask<Outcome<StoredObject>> SetTagsAsync(
        ObjectPath path, string? versionId, IReadOnlyList<KeyValuePair<string, string>> tags, CancellationToken token)
    {
        if (await OpenAsync(path.Bucket, token) is not null
            && (await FindForReadAsync(path, versionId, token)).Value is { Version.IsImported: true })
        {
            await TakeOverAsync(path, token);
        }

        return await _store.SetTagsAsync(path, versionId, tags, token);
    }

    public async ValueTask<Outcome<StoredObject>> SetFieldAsync(
        StoredObject found, int number, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        await TakeOverAsync(found, token) is { } stored
            ? await _store.SetFieldAsync(stored, number, value, token)
            : ObjectError.Conflict;

    public async ValueTask<Outcome<StoredObject>> SetLockAsync(
        StoredObject found, ObjectLock change, bool bypassesGovernance, CancellationToken token) =>
        await TakeOverAsync(found, token) is { } stored
            ? await _store.SetLockAsync(stored, change, bypassesGovernance, token)
            : ObjectError.NoSuchVersion;

    /// <summary>Only the import of the server's own drives remembers that a bucket must not return.</summary>
    public async ValueTask<ObjectError> DeleteBucketAsync(BucketRef bucket, CancellationToken token)
    {
        if (await OpenAsync(bucket, token) is { } copier)
        {
            var first = new VersionListQuery(default, default, default, null, 1);
            if (copier.Pair.Source.Own is null
                || (await new FallbackListing(_store, copier, token).ListVersionsAsync(first)).Items.Count > 0)
            {
                return ObjectError.BucketNotEmpty;
            }

            await DriveState.RememberAsync(_services, [copier.Pair.Here], token);
        }

        return await _store.DeleteBucketAsync(bucket, token);
    }

    public async ValueTask DisposeAsync()
    {
        await _pulls.DisposeAsync();
        _sources.Dispose();
        _undo.Dispose();
    }

    /// <summary>A listing stores nothing, so it may read drives on which a MinIO runs for their import.</summary>
    private async Task<T> ListAsync<T>(KeyCopier copier, Func<FallbackListing, Task<T>> list, CancellationToken token)
    {
        try
        {
            return await list(new FallbackListing(_store, copier, token));
        }
        catch (SourceException fault) when (fault.Fault == SourceFault.Unavailable && copier.Pair.Source.Own is { } own)
        {
            using var present = new DriveSource(own.Paths, watch: null) { Own = own };
            return await list(new(_store, new KeyCopier(_services, copier.Pair with { Source = present }), token));
        }
    }

    private async ValueTask<BucketRecord?> FindFallingBackAsync(BucketRef bucket, CancellationToken token) =>
        await _metadata.FindBucketAsync(bucket.Name, token) is { Settings.IsEmpty: false } record
        && record.Settings.ContainsKey(BucketSettingNames.Fallback) && bucket.Means(record)
            ? record
            : null;

    /// <summary>Null unless the bucket falls back.</summary>
    private async ValueTask<KeyCopier?> OpenAsync(BucketRef bucket, CancellationToken token) =>
        await FindFallingBackAsync(bucket, token) is { } record ? await _sources.OpenAsync(record, token) : null;

    private async ValueTask<Outcome<StoredObject>> FindAsync(
        ObjectPath path, string? versionId, bool mayStream, CancellationToken token) =>
        await OpenAsync(path.Bucket, token) is { } copier
            ? await _keys.FindAsync(copier, path, versionId, mayStream, token)
            : await _store.FindObjectAsync(path, versionId, token);

    private async ValueTask<Outcome<ObjectReader>> OpenRemoteAsync(
        StoredObject source, long offset, long length, CancellationToken token) =>
        await OpenAsync(source.Path.Bucket, token) is { } copier
            ? await _keys.OpenRemoteAsync(copier, source, offset, length, token)
            : ObjectError.Unavailable;

    private async ValueTask<Outcome<StoredObject>> DeleteAsync(
        KeyCopier copier, ObjectPath path, DeleteObjectRequest request, CancellationToken token)
    {
        var key = new ObjectKey(path.Key);
        if (request.VersionId is null && copier.Pair.Here.Versioning != VersioningMode.Off)
        {
            // The delete marker hides the source's versions.
            return await WithCurrentAsync(
                path, request.Condition, () => _store.DeleteObjectAsync(path, request, token), isDeletion: true, token);
        }

        // An object that is deleted whatever it is goes also without a copy. But a copy from an earlier run may be
        // outdated, and must not be left over if the delete fails after the mark.
        if (request.VersionId is null && request.Condition == default
            && await copier.FindCurrentAsync(key, token) is not { IsImported: true }
            && !await _keys.TryTakeOverForEventAsync(copier, key, token))
        {
            await _undo.TryBringAsync(copier.Pair.Here, key, isReplaced: false, token);
            await copier.MarkAsync(key, KeyMark.Changed, token);
        }
        else
        {
            await _keys.TakeOverAsync(copier, key, token);
        }

        return await _store.DeleteObjectAsync(path, request, token);
    }

    private ValueTask<Outcome<StoredObject>> WithCurrentAsync(
        ObjectPath path,
        WriteCondition condition,
        Func<ValueTask<Outcome<StoredObject>>> write,
        CancellationToken token) => WithCurrentAsync(path, condition, write, isDeletion: false, token);

    /// <summary>Runs a write once the versions that it tests or displaces are here.</summary>
    private async ValueTask<Outcome<StoredObject>> WithCurrentAsync(
        ObjectPath path,
        WriteCondition condition,
        Func<ValueTask<Outcome<StoredObject>>> write,
        bool isDeletion,
        CancellationToken token)
    {
        if (await FindFallingBackAsync(path.Bucket, token) is not { } bucket)
        {
            return await write();
        }

        if (condition != default && await BringTestedAsync(bucket, path, condition, token) is { } refusal)
        {
            return refusal;
        }

        bool isKept = await _undo.TryBringAsync(bucket, new(path.Key), !isDeletion, token);
        Outcome<StoredObject> written = await write();
        if (!isKept && written.Error == ObjectError.None)
        {
            // The source's object stayed visible while the body arrived.
            await _undo.NoteMissedAsync(bucket, new(path.Key), !isDeletion);
        }

        return written;
    }

    /// <summary>Returns null if the write may go on.</summary>
    private async ValueTask<ObjectError?> BringTestedAsync(
        BucketRecord bucket, ObjectPath path, WriteCondition condition, CancellationToken token)
    {
        KeyCopier copier = await _sources.OpenAsync(bucket, token);

        // A condition that fails needs no copy.
        Outcome<StoredObject> found = await _keys.FindAsync(copier, path, null, mayStream: true, token);
        if (found.Value is { } remote && FallbackKeys.IsRemote(remote))
        {
            found = condition.Preview(remote) is not ObjectError.None and var refusal
                ? refusal
                : await _keys.FindAsync(copier, path, null, mayStream: false, token);
        }

        return found.Error is ObjectError.None or ObjectError.NoSuchKey ? null : found.Error;
    }

    private async ValueTask TakeOverAsync(ObjectPath path, CancellationToken token)
    {
        if (await OpenAsync(path.Bucket, token) is { } copier)
        {
            await _keys.TakeOverAsync(copier, new ObjectKey(path.Key), token);
        }
    }

    /// <summary>Returns the stored form of a version that is about to change; null if it is gone.</summary>
    private async ValueTask<StoredObject?> TakeOverAsync(StoredObject found, CancellationToken token)
    {
        if (found.Version.IsImported)
        {
            await TakeOverAsync(found.Path, token);
        }

        return !FallbackKeys.IsRemote(found) ? found
            : await _store.FindObjectAsync(found.Path, VersionIds.Format(found.Version), token)
                is { Error: ObjectError.None, Value: { Version.IsImported: true } stored }
            && stored.Version.ETag == found.Version.ETag ? stored
            : null;
    }
}
