using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Testing.Metadata.Model;

/// <summary>
/// The collections of the model and the rules that all its operations share. Guarded by <see cref="Gate"/>.
/// </summary>
internal sealed class ModelState
{
    private ulong _lastSequence;

    public Lock Gate { get; } = new();

    public ulong Clock { get; set; }

    public Dictionary<string, BucketRecord> Buckets { get; } = new(StringComparer.Ordinal);

    public Dictionary<(BucketId Bucket, ObjectKey Key), List<ObjectVersion>> Versions { get; } = [];

    public Dictionary<(BucketId Bucket, ObjectKey Key, Guid Id), Upload> Uploads { get; } = [];

    public Dictionary<BlobId, (BucketId Bucket, ObjectKey Key, HashSet<Guid> ReferenceIds)> Sets { get; } = [];

    public List<GarbageItem> Queue { get; } = [];

    public bool IsThere(BucketRecord bucket) =>
        Buckets.TryGetValue(bucket.Name, out var present) && present.Id == bucket.Id;

    /// <summary>Newest first; empty when there are none.</summary>
    public List<ObjectVersion> VersionsOf(BucketRecord bucket, ObjectKey key) =>
        Versions.GetValueOrDefault((bucket.Id, key)) ?? [];

    public void Keep(BucketRecord bucket, ObjectKey key, List<ObjectVersion> versions)
    {
        if (versions.Count == 0)
        {
            Versions.Remove((bucket.Id, key));
        }
        else
        {
            Versions[(bucket.Id, key)] = versions;
        }
    }

    public static bool AreTags(IReadOnlyList<KeyValuePair<string, string>> tags) =>
        tags.Count <= 10
        && tags.DistinctBy(tag => tag.Key).Count() == tags.Count
        && tags.All(tag => tag.Key.Length is >= 1 and <= 128 && tag.Value.Length <= 256);

    public static MetadataError Check(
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

    public ObjectVersion Install(BucketRecord bucket, ObjectKey key, ObjectVersion stored)
    {
        bool isNull = ModeOf(bucket) != VersioningMode.Enabled;
        var installed = stored with { Number = ++Clock, IsNull = isNull };
        var versions = VersionsOf(bucket, key);
        var replaced = isNull ? versions.Find(version => version.IsNull) : null;
        Keep(bucket, key, [installed, .. versions.Where(version => version != replaced)]);
        if (replaced is not null)
        {
            Release(replaced);
        }

        return installed;
    }

    public VersioningMode ModeOf(BucketRecord bucket) => Buckets[bucket.Name].Versioning;

    public ValueTask<ObjectResult> Locked(BucketRecord bucket, Func<ObjectResult> change)
    {
        lock (Gate)
        {
            return ValueTask.FromResult(
                IsThere(bucket) ? change() : new ObjectResult(MetadataError.NoSuchBucket, null));
        }
    }

    public void Release(ObjectVersion version)
    {
        if (version.Kind == VersionKind.DeleteMarker)
        {
            return;
        }

        if (version.Blob.OwningKey is { } owningKey)
        {
            Queue.Add(new GarbageItem(
                0, ++_lastSequence, null, new ReferenceRelease(version.Blob.Id, owningKey, version.ReferenceId)));
        }
        else if (Sets.ContainsKey(version.Blob.Id))
        {
            RemoveReference(version.Blob.Id, version.ReferenceId);
        }
        else
        {
            QueueDeletion(version.Blob.Id);
        }
    }

    public void RemoveReference(BlobId blob, Guid referenceId)
    {
        if (Sets.TryGetValue(blob, out var set) && set.ReferenceIds.Remove(referenceId) && set.ReferenceIds.Count == 0)
        {
            Sets.Remove(blob);
            QueueDeletion(blob);
        }
    }

    public void QueueDeletion(BlobId blob) => Queue.Add(new GarbageItem(0, ++_lastSequence, blob, null));

    public sealed record Upload(UploadRecord Record, SortedDictionary<int, PartRecord> Parts);
}
