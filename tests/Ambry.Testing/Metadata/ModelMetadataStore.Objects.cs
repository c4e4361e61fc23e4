using Ambry.Metadata;

namespace Ambry.Testing.Metadata;

public sealed partial class ModelMetadataStore
{
    public ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token) =>
        Locked(bucket, () => VersionsOf(bucket, key).FirstOrDefault() is { } current
            ? new ObjectResult(current.Kind == EntryKind.Object ? MetadataError.None : MetadataError.NoSuchKey, current)
            : new ObjectResult(MetadataError.NoSuchKey, null));

    public ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token) =>
        Locked(bucket, () => VersionsOf(bucket, key).Find(version.Matches) is { } found
            ? new ObjectResult(MetadataError.None, found)
            : new ObjectResult(MetadataError.NoSuchVersion, null));

    public ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion entry, WriteCondition condition, CancellationToken token) =>
        Locked(bucket, () => Commit(bucket, key, entry, condition));

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token) =>
        Locked(bucket, () => Delete(bucket, key, condition, marker));

    public ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, WriteCondition condition, CancellationToken token) =>
        Locked(bucket, () =>
        {
            var versions = VersionsOf(bucket, key);
            var found = versions.Find(version.Matches);
            var error = Judge(condition, found, MetadataError.NoSuchVersion);
            if (error == MetadataError.None && found is not null)
            {
                versions.Remove(found);
                Keep(bucket, key, versions);
                LetGo(found);
                return new ObjectResult(error, found);
            }

            return new ObjectResult(error, null);
        });

    public ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? entry,
        bool absorbs,
        bool keepsTags,
        CancellationToken token) =>
        Locked(bucket, () =>
        {
            if (entry is not null && ModeOf(bucket) != VersioningMode.Off)
            {
                return new ObjectResult(MetadataError.Busy, null);
            }

            var versions = VersionsOf(bucket, key);
            var current = versions.FirstOrDefault();
            if (entry is not null && current?.ReferenceId == entry.ReferenceId)
            {
                return new ObjectResult(MetadataError.None, current);
            }

            var error = current is not { Kind: EntryKind.Object } ? MetadataError.NoSuchKey
                : current.ReferenceId != present ? MetadataError.PreconditionFailed
                : versions.Count > 1 || !current.IsNull ? MetadataError.Busy
                : absorbs && (current.Handle.OwningKey is not null || _sets.ContainsKey(current.Handle.Id))
                    ? MetadataError.Shared
                : entry is not null && !AreTags(entry.Tags) ? MetadataError.TooLarge
                : MetadataError.None;
            if (error != MetadataError.None)
            {
                return new ObjectResult(error, null);
            }

            var tags = keepsTags ? current!.Tags : entry?.Tags ?? [];
            var installed = entry is null ? null : entry with { Version = ++_clock, IsNull = true, Tags = tags };
            Keep(bucket, key, installed is null ? [] : [installed]);
            if (!absorbs)
            {
                LetGo(current!);
            }

            return new ObjectResult(MetadataError.None, installed ?? current);
        });

    public ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<NameValue> tags,
        CancellationToken token) =>
        Locked(bucket, () =>
        {
            if (!AreTags(tags))
            {
                return new ObjectResult(MetadataError.TooLarge, null);
            }

            var versions = VersionsOf(bucket, key);
            int at = version is { } wanted ? versions.FindIndex(wanted.Matches) : versions.Count > 0 ? 0 : -1;
            if (at < 0)
            {
                return new ObjectResult(
                    version is null ? MetadataError.NoSuchKey : MetadataError.NoSuchVersion, null);
            }

            if (versions[at].Kind == EntryKind.DeleteMarker)
            {
                return new ObjectResult(MetadataError.NoSuchKey, versions[at]);
            }

            versions[at] = versions[at] with { Tags = tags };
            return new ObjectResult(MetadataError.None, versions[at]);
        });

    private static bool AreTags(IReadOnlyList<NameValue> tags) =>
        tags.Count <= 10
        && tags.DistinctBy(tag => tag.Name).Count() == tags.Count
        && tags.All(tag => tag.Name.Length is >= 1 and <= 128 && tag.Value.Length <= 256);

    private static MetadataError Judge(
        WriteCondition condition, ObjectVersion? entry, MetadataError absent = MetadataError.NoSuchKey)
    {
        bool wantsOne = condition.IfMatch is not null
            || condition.IfLastModified is not null
            || condition.IfSizeBytes is not null;
        if (entry is null || entry.Kind == EntryKind.DeleteMarker)
        {
            return wantsOne ? absent : MetadataError.None;
        }

        bool fails = (condition.IfMatch is { } etag && etag != "*" && etag != entry.ETag)
            || condition.IfNoneMatch == "*"
            || condition.IfNoneMatch == entry.ETag
            || (condition.IfSizeBytes is { } size && size != entry.SizeBytes)
            || (condition.IfLastModified is { } time
                && time.ToUnixTimeSeconds() != entry.LastModified.ToUnixTimeSeconds());
        return fails ? MetadataError.PreconditionFailed : MetadataError.None;
    }

    private ObjectResult Commit(BucketRecord bucket, ObjectKey key, ObjectVersion entry, WriteCondition condition)
    {
        var versions = VersionsOf(bucket, key);
        if (versions.FirstOrDefault() is { } current && current.ReferenceId == entry.ReferenceId)
        {
            return new ObjectResult(MetadataError.None, current);
        }

        var error = AreTags(entry.Tags) ? Judge(condition, versions.FirstOrDefault()) : MetadataError.TooLarge;
        return error == MetadataError.None
            ? new ObjectResult(error, Install(bucket, key, entry))
            : new ObjectResult(error, null);
    }

    private ObjectResult Delete(BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker)
    {
        var versions = VersionsOf(bucket, key);
        var current = versions.FirstOrDefault();
        bool isPlain = ModeOf(bucket) == VersioningMode.Off
            && versions is [] or [{ IsNull: true, Kind: EntryKind.Object }];
        if (isPlain)
        {
            var refused = current is null ? MetadataError.NoSuchKey : Judge(condition, current);
            if (refused != MetadataError.None)
            {
                return new ObjectResult(refused, null);
            }

            Keep(bucket, key, []);
            LetGo(current!);
            return new ObjectResult(MetadataError.None, current);
        }

        if (marker is not { } seed)
        {
            return new ObjectResult(MetadataError.Busy, null);
        }

        if (current?.ReferenceId == seed.ReferenceId)
        {
            return new ObjectResult(MetadataError.None, current);
        }

        var error = Judge(condition, current);
        var entry = new ObjectVersion
        {
            Kind = EntryKind.DeleteMarker,
            ReferenceId = seed.ReferenceId,
            Handle = new BlobReference(default),
            SizeBytes = 0,
            ETag = "",
            LastModified = seed.Now,
            Owner = seed.Owner,
        };
        return error == MetadataError.None
            ? new ObjectResult(error, Install(bucket, key, entry))
            : new ObjectResult(error, null);
    }

    private ObjectVersion Install(BucketRecord bucket, ObjectKey key, ObjectVersion entry)
    {
        bool isNull = ModeOf(bucket) != VersioningMode.Enabled;
        var installed = entry with { Version = ++_clock, IsNull = isNull };
        var versions = VersionsOf(bucket, key);
        var replaced = isNull ? versions.Find(version => version.IsNull) : null;
        Keep(bucket, key, [installed, .. versions.Where(version => version != replaced)]);
        if (replaced is not null)
        {
            LetGo(replaced);
        }

        return installed;
    }

    private VersioningMode ModeOf(BucketRecord bucket) => _buckets[bucket.Name].Versioning;

    private ValueTask<ObjectResult> Locked(BucketRecord bucket, Func<ObjectResult> change)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(
                IsThere(bucket) ? change() : new ObjectResult(MetadataError.NoSuchBucket, null));
        }
    }
}
