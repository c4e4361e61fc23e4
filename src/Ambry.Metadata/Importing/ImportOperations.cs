using Ambry.Metadata.Commands;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Importing;

/// <summary>
/// The metadata store's side of an import. A change returns PreconditionFailed if the key is no longer as the caller
/// read it, if it is marked as changed, or if the fall-back has ended. A fall-back has a random id, and the empty id
/// stands for none. Thread safe.
/// </summary>
public sealed class ImportOperations
{
    private readonly ShardSet _shards;
    private readonly ObjectOperations _objects;

    internal ImportOperations(ShardSet shards, ObjectOperations objects) =>
        (_shards, _objects, Receipts) = (shards, objects, new ImportReceipts(shards));

    public ImportReceipts Receipts { get; }

    /// <summary>Permanently bars metadata replicas of releases without imports, or returns NotUpgraded.</summary>
    public ValueTask<MetadataError> RequireUpgradeAsync(CancellationToken token) =>
        _shards.Settings.RaiseLevelAsync(CommandLevel.Imports, token);

    /// <param name="version">Has an imported number, and the source's id unless it is the null version.</param>
    /// <param name="replaces">The imported null version that a null version replaces.</param>
    public ValueTask<ObjectResult> InsertAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid fallback,
        ObjectVersion version,
        ObjectVersion? replaces,
        CancellationToken token) =>
        _shards.ChangeObjectAsync(
            bucket,
            key,
            new ImportVersionCommand(bucket.Id, key, fallback, version, replaces?.ReferenceId ?? Guid.Empty),
            token);

    /// <summary>Replaces the tags of an imported version. Without tags, removes it or returns Locked.</summary>
    public ValueTask<ObjectResult> ReviseAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid fallback,
        ObjectVersion version,
        DateTimeOffset now,
        IReadOnlyList<KeyValuePair<string, string>>? tags,
        CancellationToken token) =>
        _shards.ChangeObjectAsync(
            bucket,
            key,
            new ReviseImportedCommand(bucket.Id, key, fallback, VersionRef.Of(version), version.ReferenceId, now, tags),
            token);

    /// <summary>Permanently bars metadata replicas of releases without repairs, or returns NotUpgraded.</summary>
    public ValueTask<MetadataError> RequireRepairsAsync(CancellationToken token) =>
        _shards.Settings.RaiseLevelAsync(CommandLevel.Repairs, token);

    /// <summary>Gives any version the content of <paramref name="right"/>, also in a key that has changed.</summary>
    public ValueTask<ObjectResult> ReplaceContentAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion wrong, ObjectVersion right, CancellationToken token) =>
        _shards.ChangeObjectAsync(
            bucket,
            key,
            new ReplaceContentCommand(
                bucket.Id, key, VersionRef.Of(wrong), ContentPlace.Of(wrong), ContentPlace.Of(right)),
            token);

    /// <summary>Removes one of <see cref="ExpiryMarkers"/>, and never an object that has replaced it.</summary>
    public async ValueTask<MetadataError> RemoveExpiryAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion marker, CancellationToken token)
    {
        var removed = await _objects.DeleteVersionAsync(
            bucket, key, VersionRef.Of(marker), new WriteCondition(IfNoneMatch: "*"), check: null, token);
        return removed.Error is MetadataError.NoSuchVersion or MetadataError.PreconditionFailed
            ? MetadataError.None
            : removed.Error;
    }

    public async ValueTask<MetadataError> MarkAsync(
        BucketRecord bucket, ObjectKey key, Guid fallback, KeyMark mark, CancellationToken token) =>
        (await _shards.ChangeObjectAsync(bucket, key, new MarkKeyCommand(bucket.Id, key, fallback, mark), token)).Error;

    /// <exception cref="IOException">The shard is unavailable.</exception>
    public async ValueTask<KeyMark> FindMarkAsync(
        BucketRecord bucket, ObjectKey key, Guid fallback, CancellationToken token)
    {
        IShard shard = _shards.ShardOf(bucket, key);
        var page = await ShardSet.RequireAsync(shard, new GetQuery(null, StateKeys.KeyMark(bucket.Id, key)), token);
        if (StoredMark.Decode(page.FirstValue).In(fallback) is not KeyMark.None and var mark)
        {
            return mark;
        }

        // The end removes the marks. For a caller that has not heard of it, no key may return from the source.
        page = await ShardSet.RequireAsync(shard, new GetQuery(null, StateKeys.EndedFallback(bucket.Id)), token);
        return page.FirstValue?.Span.SequenceEqual(fallback.ToByteArray(bigEndian: true)) == true
            ? KeyMark.Changed
            : KeyMark.None;
    }

    /// <summary>Ends a fall-back in all shards, and removes its marks. Idempotent.</summary>
    public ValueTask<MetadataError> EndFallbackAsync(BucketRecord bucket, Guid fallback, CancellationToken token) =>
        RemoveMarksAsync(_shards.ShardsOf(bucket), bucket.Id, fallback, token);

    /// <summary>For a deleted bucket. Idempotent.</summary>
    public ValueTask<MetadataError> RemoveReceiptsAsync(BucketId bucket, CancellationToken token) =>
        RemoveMarksAsync(_shards.All, ImportReceipts.PlaceOf(bucket), Guid.Empty, token);

    private async ValueTask<MetadataError> RemoveMarksAsync(
        IEnumerable<IShard> shards, BucketId bucket, Guid fallback, CancellationToken token)
    {
        foreach (IShard shard in shards)
        {
            CommandOutcome outcome;
            do
            {
                outcome = await _shards.SubmitAsync(shard, new EndFallbackCommand(bucket, fallback), token);
            }
            while (outcome is { Error: MetadataError.None, Number: > 0 });

            if (outcome.Error != MetadataError.None)
            {
                return outcome.Error;
            }
        }

        return MetadataError.None;
    }

    /// <summary>Applies a lifecycle rule in a way that a later import can tell from a client's delete.</summary>
    internal async ValueTask<ObjectResult> ExpireAsync(
        BucketRecord bucket, ObjectKey key, Expiry expiry, MarkerSeed marker, CancellationToken token)
    {
        if (bucket.HasSetting(BucketSettings.Imported))
        {
            ObjectResult found = await _objects.FindVersionAsync(bucket, key, expiry.Version, token);
            if (found.Error is not (MetadataError.None or MetadataError.NoSuchVersion))
            {
                return found;
            }

            if (found.Version is { IsImported: true } version)
            {
                marker = ExpiryMarkers.OverImported(marker);
                bool stays = expiry.Kind == ExpiryKind.Current && _shards.ModeOf(bucket) == VersioningMode.Enabled;
                if (!stays && await Receipts.FindAsync(bucket, key, version.SourceId, token) != Guid.Empty
                    && await Receipts.PutAsync(bucket, key, version.SourceId, Guid.Empty, token)
                        is not MetadataError.None and var error)
                {
                    return new ObjectResult(error, null);
                }
            }
        }

        return await _objects.ExpireAsync(bucket, key, expiry, marker, token);
    }

    internal async ValueTask<ObjectResult> FindAsync(
        BucketRecord bucket, ObjectKey key, string sourceId, CancellationToken token)
    {
        var query = new GetQuery(bucket.Id, StateKeys.SourceId(bucket.Id, key, sourceId));
        var page = await _shards.ShardOf(bucket, key).ReadAsync(query, token);
        if (page.FirstValue is not { } pointer)
        {
            return new ObjectResult(page.Error == MetadataError.None ? MetadataError.NoSuchVersion : page.Error, null);
        }

        var found = await _objects.FindVersionAsync(bucket, key, new VersionRef(StoredValues.Counter(pointer)), token);
        return found.Version is null || found.Version.SourceId == sourceId
            ? found
            : new ObjectResult(MetadataError.NoSuchVersion, null);
    }
}
