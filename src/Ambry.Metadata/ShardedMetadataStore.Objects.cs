using Ambry.Metadata.Commands;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata;

/// <summary>Object operations.</summary>
public abstract partial class ShardedMetadataStore
{
    public async ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token)
    {
        var error = CheckBucket(bucket);
        if (error != MetadataError.None)
        {
            return new ObjectResult(error, null);
        }

        var query = new GetQuery(bucket.Id, StateKeys.Object(bucket.Id, key));
        var page = await ShardOf(bucket, key).ReadAsync(query, token);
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
        ChangeObjectAsync(
            bucket, key, new CommitObjectCommand(bucket.Id, key, version, condition, ModeOf(bucket)), token);

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token)
    {
        var command = new DeleteObjectCommand(bucket.Id, key, condition, ModeOf(bucket), marker);
        return ChangeObjectAsync(bucket, key, command, token);
    }

    public ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? version,
        bool absorbs,
        bool keepsTags,
        CancellationToken token)
    {
        if (version is not null && ModeOf(bucket) != VersioningMode.Off)
        {
            return ValueTask.FromResult(new ObjectResult(MetadataError.Busy, null));
        }

        var kind = keepsTags ? CommandKind.ExtendVersion : CommandKind.ExchangeVersion;
        return ChangeObjectAsync(
            bucket, key, new ExchangeCommand(bucket.Id, key, present, version, absorbs, kind), token);
    }

    public async ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token)
    {
        var error = CheckBucket(bucket);
        if (error != MetadataError.None)
        {
            return new ListPage(error, [], IsTruncated: false);
        }

        var range = new ListRange(StateKeys.ObjectTable, bucket.Id, query.Prefix, query.Delimiter, query.After);
        var listed = await BucketLister.ListAsync([.. ShardsOf(bucket)], range, query.MaxItems, token);
        var items = listed.Names.ConvertAll(
            name => new ListItem(name.Name, name.Row.Value is { } bytes ? StoredValues.Version(bytes) : null));
        return new ListPage(listed.Error, listed.Error == MetadataError.None ? items : [], listed.IsTruncated);
    }

    /// <summary>
    /// The bucket's current versioning mode. The caller's record may date from the start of a long upload; using it
    /// would lose the replaced version if versioning was enabled since.
    /// </summary>
    private VersioningMode ModeOf(BucketRecord bucket) => (_bucketCache.Find(bucket.Id) ?? bucket).Versioning;

    private async ValueTask<ObjectResult> ChangeObjectAsync(
        BucketRecord bucket, ObjectKey key, Command command, CancellationToken token)
    {
        if (CommandLevel.Of(command) is > CommandLevel.First and var level
            && await _settings.RaiseLevelAsync(level, token) is not MetadataError.None and var refusal)
        {
            return new ObjectResult(refusal, null);
        }

        var outcome = _bucketCache.Contains(bucket)
            ? await SubmitAsync(ShardOf(bucket, key), command, token)
            : new CommandOutcome(MetadataError.NoSuchBucket);
        return new ObjectResult(outcome.Error, outcome.Version);
    }
}
