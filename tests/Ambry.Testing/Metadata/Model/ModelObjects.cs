using Ambry.Metadata;

namespace Ambry.Testing.Metadata.Model;

/// <summary>The objects of <see cref="ModelMetadataStore"/>.</summary>
internal sealed class ModelObjects(ModelState state)
{
    public ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token) =>
        state.Locked(bucket, () => state.VersionsOf(bucket, key).FirstOrDefault() is { } current
            ? new ObjectResult(
                current.Kind == VersionKind.Object ? MetadataError.None : MetadataError.NoSuchKey, current)
            : new ObjectResult(MetadataError.NoSuchKey, null));

    public ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token) =>
        state.Locked(bucket, () => state.VersionsOf(bucket, key).Find(version.Matches) is { } found
            ? new ObjectResult(MetadataError.None, found)
            : new ObjectResult(MetadataError.NoSuchVersion, null));

    public ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition, CancellationToken token) =>
        state.Locked(bucket, () => Commit(bucket, key, version, condition));

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token) =>
        state.Locked(bucket, () => Delete(bucket, key, condition, marker));

    public ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef version,
        WriteCondition condition,
        LockCheck? check,
        CancellationToken token) =>
        state.Locked(bucket, () =>
        {
            var versions = state.VersionsOf(bucket, key);
            var found = versions.Find(version.Matches);
            var error = ModelState.Check(condition, found, MetadataError.NoSuchVersion);
            if (error == MetadataError.None && found is not null)
            {
                if (ObjectLock.Of(found).Protects(check ?? default))
                {
                    return new ObjectResult(MetadataError.Locked, null);
                }

                versions.Remove(found);
                state.Keep(bucket, key, versions);
                state.Release(found);
                return new ObjectResult(error, found);
            }

            return new ObjectResult(error, null);
        });

    public ValueTask<ObjectResult> SetLockAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectLock change,
        LockCheck check,
        CancellationToken token) =>
        state.Locked(bucket, () =>
        {
            var versions = state.VersionsOf(bucket, key);
            int at = versions.FindIndex(other => other.ReferenceId == version.ReferenceId && !other.IsDeleteMarker);
            if (at < 0 || ObjectLock.Of(versions[at]).Change(change, check) is not { } next)
            {
                return new ObjectResult(at < 0 ? MetadataError.NoSuchVersion : MetadataError.Locked, null);
            }

            versions[at] = versions[at] with { Fields = next.AddTo(versions[at].Fields) };
            return new ObjectResult(MetadataError.None, versions[at]);
        });

    public ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? version,
        bool absorbs,
        bool keepsTags,
        CancellationToken token) =>
        state.Locked(bucket, () =>
        {
            if (version is not null && state.ModeOf(bucket) != VersioningMode.Off)
            {
                return absorbs ? new(MetadataError.Shared, null) : Supersede(bucket, key, present, version, keepsTags);
            }

            var versions = state.VersionsOf(bucket, key);
            var current = versions.FirstOrDefault();
            if (version is not null && current?.ReferenceId == version.ReferenceId)
            {
                return new ObjectResult(MetadataError.None, current);
            }

            var error = current is not { Kind: VersionKind.Object } ? MetadataError.NoSuchKey
                : current.ReferenceId != present ? MetadataError.PreconditionFailed
                : versions.Count > 1 || !current.IsNull ? MetadataError.Busy
                : absorbs && (current.Blob.OwningKey is not null || state.Sets.ContainsKey(current.Blob.Id))
                    ? MetadataError.Shared
                : version is not null && !ModelState.AreTags(version.Tags) ? MetadataError.TooLarge
                : MetadataError.None;
            if (error != MetadataError.None)
            {
                return new ObjectResult(error, null);
            }

            var tags = keepsTags ? current!.Tags : version?.Tags ?? [];
            var installed = version is null
                ? null
                : version with { Number = ++state.Clock, IsNull = true, Tags = tags };
            state.Keep(bucket, key, installed is null ? [] : [installed]);
            if (!absorbs)
            {
                state.Release(current!);
            }

            return new ObjectResult(MetadataError.None, installed ?? current);
        });

    public ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token) =>
        state.Locked(bucket, () =>
        {
            if (!ModelState.AreTags(tags))
            {
                return new ObjectResult(MetadataError.TooLarge, null);
            }

            var versions = state.VersionsOf(bucket, key);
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
        state.Locked(bucket, () =>
        {
            var versions = state.VersionsOf(bucket, key);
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

    private ObjectResult Commit(BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition)
    {
        var versions = state.VersionsOf(bucket, key);
        if (versions.FirstOrDefault() is { } current && current.ReferenceId == version.ReferenceId)
        {
            return new ObjectResult(MetadataError.None, current);
        }

        var error = ModelState.AreTags(version.Tags)
            ? ModelState.Check(condition, versions.FirstOrDefault())
            : MetadataError.TooLarge;
        return error == MetadataError.None
            ? new ObjectResult(error, state.Install(bucket, key, version))
            : new ObjectResult(error, null);
    }

    private ObjectResult Delete(BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker)
    {
        var versions = state.VersionsOf(bucket, key);
        var current = versions.FirstOrDefault();
        bool isPlain = state.ModeOf(bucket) == VersioningMode.Off
            && versions is [] or [{ IsNull: true, Kind: VersionKind.Object }];
        if (isPlain)
        {
            var refused = current is null ? MetadataError.NoSuchKey : ModelState.Check(condition, current);
            if (refused != MetadataError.None)
            {
                return new ObjectResult(refused, null);
            }

            state.Keep(bucket, key, []);
            state.Release(current!);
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

        var error = ModelState.Check(condition, current);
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
            ? new ObjectResult(error, state.Install(bucket, key, version))
            : new ObjectResult(error, null);
    }

    private ObjectResult Supersede(BucketRecord bucket, ObjectKey key, Guid present, ObjectVersion next, bool keepsTags)
    {
        if (state.VersionsOf(bucket, key) is not [{ IsDeleteMarker: false } current, ..])
        {
            return new ObjectResult(MetadataError.NoSuchKey, null);
        }

        if (current.ReferenceId != present)
        {
            return current.ReferenceId == next.ReferenceId
                ? new(MetadataError.None, current)
                : new(MetadataError.PreconditionFailed, null);
        }

        var installed = state.Install(bucket, key, keepsTags ? next with { Tags = current.Tags } : next);
        return new ObjectResult(MetadataError.None, next.IsDeleteMarker ? current : installed);
    }
}
