using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Search;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Operations;

/// <summary>Reads, writes and lists objects and their versions. Thread safe.</summary>
internal sealed class ObjectOperations(ShardSet shards)
{
    public async ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token)
    {
        var error = shards.CheckBucket(bucket);
        if (error != MetadataError.None)
        {
            return new ObjectResult(error, null);
        }

        var query = new GetQuery(bucket.Id, StateKeys.Object(bucket.Id, key));
        var page = await shards.ShardOf(bucket, key).ReadAsync(query, token);
        return page switch
        {
            { Error: not MetadataError.None } => new ObjectResult(page.Error, null),
            { Rows.Count: 0 } => new ObjectResult(MetadataError.NoSuchKey, null),
            _ => Current(StoredValues.Version(page.Rows[0].Value!.Value)),
        };

        static ObjectResult Current(ObjectVersion version) => new(
            version.Kind == VersionKind.DeleteMarker ? MetadataError.NoSuchKey : MetadataError.None, version);
    }

    public ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition, CancellationToken token) =>
        shards.ChangeObjectAsync(
            bucket, key, new CommitObjectCommand(bucket.Id, key, version, condition, shards.ModeOf(bucket)), token);

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token)
    {
        var command = new DeleteObjectCommand(bucket.Id, key, condition, shards.ModeOf(bucket), marker);
        return shards.ChangeObjectAsync(bucket, key, command, token);
    }

    public ValueTask<ObjectResult> ExpireAsync(
        BucketRecord bucket, ObjectKey key, Expiry expiry, MarkerSeed marker, CancellationToken token)
    {
        var command = new ExpireCommand(bucket.Id, key, expiry, shards.ModeOf(bucket), marker);
        return shards.ChangeObjectAsync(bucket, key, command, token);
    }

    public ValueTask<ObjectResult> SetLockAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectLock change,
        LockCheck check,
        CancellationToken token) =>
        shards.ChangeObjectAsync(
            bucket,
            key,
            new SetLockCommand(bucket.Id, key, VersionRef.Of(version), version.ReferenceId, change, check),
            token);

    public ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? version,
        bool absorbs,
        bool keepsTags,
        CancellationToken token)
    {
        if (version is not null && shards.ModeOf(bucket) is not VersioningMode.Off and var mode)
        {
            // The old version may stay, so its content cannot be taken over.
            var supersede = new SupersedeCommand(bucket.Id, key, present, version, mode, keepsTags);
            return absorbs
                ? ValueTask.FromResult(new ObjectResult(MetadataError.Shared, null))
                : shards.ChangeObjectAsync(bucket, key, supersede, token);
        }

        var kind = keepsTags ? CommandKind.ExtendVersion : CommandKind.ExchangeVersion;
        return shards.ChangeObjectAsync(
            bucket, key, new ExchangeCommand(bucket.Id, key, present, version, absorbs, kind), token);
    }

    public async ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token)
    {
        var error = shards.CheckBucket(bucket);
        if (error != MetadataError.None)
        {
            return new ListPage(error, [], IsTruncated: false);
        }

        var range = new ListRange(StateKeys.ObjectTable, bucket.Id, query.Prefix, query.Delimiter, query.After);
        var listed = await BucketLister.ListAsync(
            [.. shards.ShardsOf(bucket)], range, query.MaxItems, (key, row) => new ListItem(key, row.Value), token);
        return new ListPage(listed.Error, listed.Error == MetadataError.None ? listed.Items : [], listed.IsTruncated);
    }

    public ValueTask<SearchResult> SearchAsync(BucketRecord bucket, SearchStep step, CancellationToken token) =>
        shards.CheckBucket(bucket) is not MetadataError.None and var error
            ? new(new SearchResult(error, null))
            : BucketSearch.StepAsync([.. shards.ShardsOf(bucket)], bucket.Id, step, token);

    public async ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token)
    {
        var error = shards.CheckBucket(bucket);
        if (error != MetadataError.None)
        {
            return new ObjectResult(error, null);
        }

        var page = await shards.ShardOf(bucket, key).ReadAsync(new VersionQuery(bucket.Id, key, version.Number), token);
        return page switch
        {
            { Error: not MetadataError.None } => new ObjectResult(page.Error, null),
            { Rows.Count: 0 } => new ObjectResult(MetadataError.NoSuchVersion, null),
            _ => new ObjectResult(MetadataError.None, StoredValues.Version(page.Rows[0].Value!.Value)),
        };
    }

    public ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef version,
        WriteCondition condition,
        LockCheck? check,
        CancellationToken token) =>
        shards.ChangeObjectAsync(
            bucket, key, new DeleteVersionCommand(bucket.Id, key, version, condition, check), token);

    public async ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token)
    {
        return TagLimits.AreInBounds(tags)
            ? await shards.ChangeObjectAsync(bucket, key, new SetTagsCommand(bucket.Id, key, version, tags), token)
            : new ObjectResult(MetadataError.TooLarge, null);
    }

    public async ValueTask<ObjectResult> SetFieldAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, VersionField field, CancellationToken token)
    {
        var command = new SetFieldCommand(bucket.Id, key, VersionRef.Of(version), version.ReferenceId, field);
        return field.Value.Length <= RecordLimits.FieldBytes
            ? await shards.ChangeObjectAsync(bucket, key, command, token)
            : new ObjectResult(MetadataError.TooLarge, null);
    }

    public async ValueTask<VersionListPage> ListVersionsAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token)
    {
        var error = shards.CheckBucket(bucket);
        if (error != MetadataError.None)
        {
            return new VersionListPage(error, [], IsTruncated: false);
        }

        var (startError, from) = await VersionStartAsync(bucket, query, token);
        if (startError != MetadataError.None)
        {
            return new VersionListPage(startError, [], IsTruncated: false);
        }

        var range = new ListRange(
            StateKeys.ObjectTable,
            bucket.Id,
            query.Prefix,
            query.Delimiter,
            query.KeyMarker,
            from,
            WithVersions: true);
        var listed = await BucketLister.ListAsync(
            [.. shards.ShardsOf(bucket)], range, query.MaxItems, ToVersion, token);
        return listed.Error == MetadataError.None
            ? new VersionListPage(listed.Error, listed.Items, listed.IsTruncated)
            : new VersionListPage(listed.Error, [], IsTruncated: false);
    }

    private static VersionListItem ToVersion(ReadOnlyMemory<byte> key, ShardRow row) => row.Value is { } bytes
        ? new VersionListItem(key, StoredValues.Version(bytes), IsCurrent(row.Key.Span))
        : new VersionListItem(key, null, IsLatest: false);

    private static bool IsCurrent(ReadOnlySpan<byte> stateKey) =>
        StateKeys.TryFindSuffix(stateKey, out int suffix) && stateKey[suffix] == StateKeys.CurrentVersion;

    /// <summary>
    /// The position at which a scan resumes after a version; null to skip the whole key. If the marker's version is
    /// gone and has no number, the key is listed again so that no version is missed.
    /// </summary>
    private async ValueTask<(MetadataError Error, ReadOnlyMemory<byte>? From)> VersionStartAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token)
    {
        if (query.VersionMarker is not { } marker || query.KeyMarker.IsEmpty)
        {
            return (MetadataError.None, null);
        }

        var key = new ObjectKey(query.KeyMarker);
        if (marker.Number is not { } number)
        {
            var found = await FindVersionAsync(bucket, key, marker, token);
            if (found.Error == MetadataError.NoSuchVersion)
            {
                return (MetadataError.None, StateKeys.Object(bucket.Id, key));
            }

            if (found.Version is null)
            {
                return (found.Error, null);
            }

            number = found.Version.Number;
        }

        return (MetadataError.None, (byte[])[.. StateKeys.Older(bucket.Id, key, number), 0]);
    }
}
