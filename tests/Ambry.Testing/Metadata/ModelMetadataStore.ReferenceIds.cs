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
            if (!_sets.TryGetValue(source.Handle.Id, out var set))
            {
                bool isHeld = source.Handle.OwningKey is null && VersionsOf(sourceBucket, sourceKey).Exists(version =>
                    version.Version == source.Version
                    && version.ReferenceId == source.ReferenceId
                    && version.Handle == source.Handle);
                if (!isHeld)
                {
                    return ValueTask.FromResult(MetadataError.NoSuchKey);
                }

                set = (sourceBucket.Id, sourceKey, [source.ReferenceId]);
                _sets[source.Handle.Id] = set;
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

    public ValueTask<HoldResult> FindHoldsAsync(
        BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token)
    {
        lock (_gate)
        {
            var kind = PartsAt(bucket, key).Contains(blob) ? HoldKind.Part
                : VersionBlobsAt(bucket, key).Contains(blob) ? HoldKind.Version
                : _sets.ContainsKey(blob) ? HoldKind.ReferenceSet
                : _queue.Exists(item => item.DeleteBlob == blob) ? HoldKind.Queued
                : HoldKind.Free;
            return ValueTask.FromResult(new HoldResult(MetadataError.None, kind));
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

    public ValueTask<ReferencePage> ListNamedAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(All(shard, _versions.Values.SelectMany(versions => versions)
                .Where(version => version.Kind == EntryKind.Object)
                .Select(version => new ReferenceKey(version.Handle.Id, version.ReferenceId))));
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
            .Where(version => version.Kind == EntryKind.Object)
            .Select(version => version.Handle.Id);

    private void LetGo(ObjectVersion entry)
    {
        if (entry.Kind == EntryKind.DeleteMarker)
        {
            return;
        }

        if (entry.Handle.OwningKey is { } owningKey)
        {
            _queue.Add(new GarbageItem(
                0, ++_lastSequence, null, new ReferenceRelease(entry.Handle.Id, owningKey, entry.ReferenceId)));
        }
        else if (_sets.ContainsKey(entry.Handle.Id))
        {
            RemoveReference(entry.Handle.Id, entry.ReferenceId);
        }
        else
        {
            QueueDeletion(entry.Handle.Id);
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
