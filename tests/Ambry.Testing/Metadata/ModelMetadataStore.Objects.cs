using Ambry.Metadata;

namespace Ambry.Testing.Metadata;

public sealed partial class ModelMetadataStore
{
    public ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token) =>
        Locked(bucket, () => VersionsOf(bucket, key).FirstOrDefault() is { } current
            ? new ObjectResult(
                current.Kind == VersionKind.Object ? MetadataError.None : MetadataError.NoSuchKey, current)
            : new ObjectResult(MetadataError.NoSuchKey, null));

    public ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token) =>
        Locked(bucket, () => VersionsOf(bucket, key).Find(version.Matches) is { } found
            ? new ObjectResult(MetadataError.None, found)
            : new ObjectResult(MetadataError.NoSuchVersion, null));

    public ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition, CancellationToken token) =>
        Locked(bucket, () => Commit(bucket, key, version, condition));

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token) =>
        Locked(bucket, () => Delete(bucket, key, condition, marker));

    public ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, WriteCondition condition, CancellationToken token) =>
        Locked(bucket, () =>
        {
            var versions = VersionsOf(bucket, key);
            var found = versions.Find(version.Matches);
            var error = Check(condition, found, MetadataError.NoSuchVersion);
            if (error == MetadataError.None && found is not null)
            {
                versions.Remove(found);
                Keep(bucket, key, versions);
                Release(found);
                return new ObjectResult(error, found);
            }

            return new ObjectResult(error, null);
        });

    public ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? version,
        bool absorbs,
        bool keepsTags,
        CancellationToken token) =>
        Locked(bucket, () =>
        {
            if (version is not null && ModeOf(bucket) != VersioningMode.Off)
            {
                return new ObjectResult(MetadataError.Busy, null);
            }

            var versions = VersionsOf(bucket, key);
            var current = versions.FirstOrDefault();
            if (version is not null && current?.ReferenceId == version.ReferenceId)
            {
                return new ObjectResult(MetadataError.None, current);
            }

            var error = current is not { Kind: VersionKind.Object } ? MetadataError.NoSuchKey
                : current.ReferenceId != present ? MetadataError.PreconditionFailed
                : versions.Count > 1 || !current.IsNull ? MetadataError.Busy
                : absorbs && (current.Blob.OwningKey is not null || _sets.ContainsKey(current.Blob.Id))
                    ? MetadataError.Shared
                : version is not null && !AreTags(version.Tags) ? MetadataError.TooLarge
                : MetadataError.None;
            if (error != MetadataError.None)
            {
                return new ObjectResult(error, null);
            }

            var tags = keepsTags ? current!.Tags : version?.Tags ?? [];
            var installed = version is null ? null : version with { Number = ++_clock, IsNull = true, Tags = tags };
            Keep(bucket, key, installed is null ? [] : [installed]);
            if (!absorbs)
            {
                Release(current!);
            }

            return new ObjectResult(MetadataError.None, installed ?? current);
        });

    public ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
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

            if (versions[at].Kind == VersionKind.DeleteMarker)
            {
                return new ObjectResult(MetadataError.NoSuchKey, versions[at]);
            }

            versions[at] = versions[at] with { Tags = tags };
            return new ObjectResult(MetadataError.None, versions[at]);
        });

    public ValueTask<ObjectResult> SetFieldAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, VersionField field, CancellationToken token) =>
        Locked(bucket, () =>
        {
            var versions = VersionsOf(bucket, key);
            int at = versions.FindIndex(other => other.ReferenceId == version.ReferenceId && !other.IsDeleteMarker);
            if (at < 0)
            {
                return new ObjectResult(MetadataError.NoSuchVersion, null);
            }

            versions[at] = versions[at] with { Fields = versions[at].Fields.With([field]) };
            return new ObjectResult(MetadataError.None, versions[at]);
        });

    public ValueTask<MetadataError> RequireUpgradeAsync(CancellationToken token) =>
        ValueTask.FromResult(MetadataError.None);

    private static bool AreTags(IReadOnlyList<KeyValuePair<string, string>> tags) =>
        tags.Count <= 10
        && tags.DistinctBy(tag => tag.Key).Count() == tags.Count
        && tags.All(tag => tag.Key.Length is >= 1 and <= 128 && tag.Value.Length <= 256);

    private static MetadataError Check(
        WriteCondition condition, ObjectVersion? version, MetadataError absent = MetadataError.NoSuchKey)
    {
        bool wantsOne = condition.IfMatch is not null
            || condition.IfLastModified is not null
            || condition.IfSizeBytes is not null;
        if (version is null || version.Kind == VersionKind.DeleteMarker)
        {
            return wantsOne ? absent : MetadataError.None;
        }

        bool fails = (condition.IfMatch is { } etag && etag != "*" && etag != version.ETag)
            || condition.IfNoneMatch == "*"
            || condition.IfNoneMatch == version.ETag
            || (condition.IfSizeBytes is { } size && size != version.SizeBytes)
            || (condition.IfLastModified is { } time
                && time.ToUnixTimeSeconds() != version.LastModified.ToUnixTimeSeconds());
        return fails ? MetadataError.PreconditionFailed : MetadataError.None;
    }

    private ObjectResult Commit(BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition)
    {
        var versions = VersionsOf(bucket, key);
        if (versions.FirstOrDefault() is { } current && current.ReferenceId == version.ReferenceId)
        {
            return new ObjectResult(MetadataError.None, current);
        }

        var error = AreTags(version.Tags) ? Check(condition, versions.FirstOrDefault()) : MetadataError.TooLarge;
        return error == MetadataError.None
            ? new ObjectResult(error, Install(bucket, key, version))
            : new ObjectResult(error, null);
    }

    private ObjectResult Delete(BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker)
    {
        var versions = VersionsOf(bucket, key);
        var current = versions.FirstOrDefault();
        bool isPlain = ModeOf(bucket) == VersioningMode.Off
            && versions is [] or [{ IsNull: true, Kind: VersionKind.Object }];
        if (isPlain)
        {
            var refused = current is null ? MetadataError.NoSuchKey : Check(condition, current);
            if (refused != MetadataError.None)
            {
                return new ObjectResult(refused, null);
            }

            Keep(bucket, key, []);
            Release(current!);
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

        var error = Check(condition, current);
        var version = new ObjectVersion
        {
            Kind = VersionKind.DeleteMarker,
            ReferenceId = seed.ReferenceId,
            Blob = new BlobReference(default),
            SizeBytes = 0,
            ETag = "",
            LastModified = seed.Now,
            Owner = seed.Owner,
        };
        return error == MetadataError.None
            ? new ObjectResult(error, Install(bucket, key, version))
            : new ObjectResult(error, null);
    }

    private ObjectVersion Install(BucketRecord bucket, ObjectKey key, ObjectVersion stored)
    {
        bool isNull = ModeOf(bucket) != VersioningMode.Enabled;
        var installed = stored with { Number = ++_clock, IsNull = isNull };
        var versions = VersionsOf(bucket, key);
        var replaced = isNull ? versions.Find(version => version.IsNull) : null;
        Keep(bucket, key, [installed, .. versions.Where(version => version != replaced)]);
        if (replaced is not null)
        {
            Release(replaced);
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
