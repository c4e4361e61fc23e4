using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Testing.Metadata;

public sealed partial class ModelMetadataStore
{
    private readonly Dictionary<BlobId, (BucketId Bucket, ObjectKey Key, HashSet<Guid> ReferenceIds)> _sets = [];
    private readonly List<GarbageItem> _queue = [];
    private ulong _lastSequence;

    public ValueTask<MetadataError> AddReferenceAsync(
        BucketRecord sourceBucket,
        ObjectKey sourceKey,
        ObjectVersion source,
        Guid newReference,
        CancellationToken token)
    {
        lock (_gate)
        {
            if (!_sets.TryGetValue(source.Blob.Id, out var set))
            {
                bool isReferenced = source.Blob.OwningKey is null
                    && VersionsOf(sourceBucket, sourceKey).Exists(version =>
                    version.Number == source.Number
                    && version.ReferenceId == source.ReferenceId
                    && version.Blob == source.Blob);
                if (!isReferenced)
                {
                    return ValueTask.FromResult(MetadataError.NoSuchKey);
                }

                set = (sourceBucket.Id, sourceKey, [source.ReferenceId]);
                _sets[source.Blob.Id] = set;
            }

            if (!set.ReferenceIds.Contains(newReference) && !set.ReferenceIds.Contains(source.ReferenceId))
            {
                return ValueTask.FromResult(MetadataError.NoSuchKey);
            }

            set.ReferenceIds.Add(newReference);
            return ValueTask.FromResult(MetadataError.None);
        }
    }

    public ValueTask<MetadataError> ReleaseReferenceAsync(ReferenceRelease release, CancellationToken token)
    {
        lock (_gate)
        {
            RemoveReference(release.Blob, release.ReferenceId);
            return ValueTask.FromResult(MetadataError.None);
        }
    }

    public ValueTask<IReadOnlyList<GarbageItem>> ReadGarbageQueueAsync(
        int shard, ulong afterSequence, int maxItems, CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult<IReadOnlyList<GarbageItem>>(
                [.. _queue.Where(item => item.Shard == shard && item.Sequence > afterSequence).Take(maxItems)]);
        }
    }

    public ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token)
    {
        lock (_gate)
        {
            _queue.RemoveAll(item => item.Shard == shard && sequences.Contains(item.Sequence));
            return ValueTask.FromResult(MetadataError.None);
        }
    }

    public ValueTask<BlobUseResult> FindUseAsync(
        BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token)
    {
        lock (_gate)
        {
            var kind = PartsAt(bucket, key).Contains(blob) ? BlobUse.Part
                : VersionBlobsAt(bucket, key).Contains(blob) ? BlobUse.Version
                : _sets.ContainsKey(blob) ? BlobUse.ReferenceSet
                : _queue.Exists(item => item.DeleteBlob == blob) ? BlobUse.Queued
                : BlobUse.Free;
            return ValueTask.FromResult(new BlobUseResult(MetadataError.None, kind));
        }
    }

    public ValueTask<ReferencesResult> ListReferencesAsync(BucketId bucket, ObjectKey key, CancellationToken token)
    {
        lock (_gate)
        {
            var sets = _sets.Where(set => set.Value.Bucket == bucket && set.Value.Key == key).Select(set => set.Key);
            return ValueTask.FromResult(new ReferencesResult(
                MetadataError.None,
                [.. PartsAt(bucket, key).Concat(VersionBlobsAt(bucket, key)).Concat(sets).Distinct()]));
        }
    }

    public ValueTask<ReferencePage> ListSharedAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(All(shard, _sets.SelectMany(
                set => set.Value.ReferenceIds.Select(referenceId => new ReferenceKey(set.Key, referenceId)))));
        }
    }

    public ValueTask<ReferencePage> ListVersionReferencesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(All(shard, _versions.Values.SelectMany(versions => versions)
                .Where(version => version.Kind == VersionKind.Object)
                .Select(version => new ReferenceKey(version.Blob.Id, version.ReferenceId))));
        }
    }

    public ValueTask<MetadataError> ReleaseSharedAsync(
        int shard, ReferenceKey reference, CancellationToken token)
    {
        lock (_gate)
        {
            RemoveReference(reference.Blob, reference.ReferenceId);
            return ValueTask.FromResult(MetadataError.None);
        }
    }

    /// <summary>The model keeps them all together: with the first shard.</summary>
    private static ReferencePage All(int shard, IEnumerable<ReferenceKey> references) =>
        new(MetadataError.None, shard == 0 ? [.. references] : [], default);

    private IEnumerable<BlobId> PartsAt(BucketId bucket, ObjectKey key) => _uploads
        .Where(upload => upload.Key.Bucket == bucket && upload.Key.Key == key)
        .SelectMany(upload => upload.Value.Parts.Values)
        .Select(part => part.Blob);

    private IEnumerable<BlobId> VersionBlobsAt(BucketId bucket, ObjectKey key) =>
        (_versions.GetValueOrDefault((bucket, key)) ?? [])
            .Where(version => version.Kind == VersionKind.Object)
            .Select(version => version.Blob.Id);

    private void Release(ObjectVersion version)
    {
        if (version.Kind == VersionKind.DeleteMarker)
        {
            return;
        }

        if (version.Blob.OwningKey is { } owningKey)
        {
            _queue.Add(new GarbageItem(
                0, ++_lastSequence, null, new ReferenceRelease(version.Blob.Id, owningKey, version.ReferenceId)));
        }
        else if (_sets.ContainsKey(version.Blob.Id))
        {
            RemoveReference(version.Blob.Id, version.ReferenceId);
        }
        else
        {
            QueueDeletion(version.Blob.Id);
        }
    }

    private void RemoveReference(BlobId blob, Guid referenceId)
    {
        if (_sets.TryGetValue(blob, out var set) && set.ReferenceIds.Remove(referenceId) && set.ReferenceIds.Count == 0)
        {
            _sets.Remove(blob);
            QueueDeletion(blob);
        }
    }

    private void QueueDeletion(BlobId blob) => _queue.Add(new GarbageItem(0, ++_lastSequence, blob, null));
}
