using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Testing.Metadata.Model;

/// <summary>The references of <see cref="ModelMetadataStore"/>.</summary>
internal sealed class ModelReferences(ModelState state)
{
    public ValueTask<MetadataError> AddReferenceAsync(
        BucketRecord sourceBucket,
        ObjectKey sourceKey,
        ObjectVersion source,
        Guid newReference,
        CancellationToken token)
    {
        lock (state.Gate)
        {
            if (!state.Sets.TryGetValue(source.Blob.Id, out var set))
            {
                bool isReferenced = source.Blob.OwningKey is null
                    && state.VersionsOf(sourceBucket, sourceKey).Exists(version =>
                    version.Number == source.Number
                    && version.ReferenceId == source.ReferenceId
                    && version.Blob == source.Blob);
                if (!isReferenced)
                {
                    return ValueTask.FromResult(MetadataError.NoSuchKey);
                }

                set = (sourceBucket.Id, sourceKey, [source.ReferenceId]);
                state.Sets[source.Blob.Id] = set;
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
        lock (state.Gate)
        {
            state.RemoveReference(release.Blob, release.ReferenceId);
            return ValueTask.FromResult(MetadataError.None);
        }
    }

    public ValueTask<IReadOnlyList<GarbageItem>> ReadGarbageQueueAsync(
        int shard, ulong afterSequence, int maxItems, CancellationToken token)
    {
        lock (state.Gate)
        {
            return ValueTask.FromResult<IReadOnlyList<GarbageItem>>(
                [.. state.Queue.Where(item => item.Shard == shard && item.Sequence > afterSequence).Take(maxItems)]);
        }
    }

    public ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token)
    {
        lock (state.Gate)
        {
            state.Queue.RemoveAll(item => item.Shard == shard && sequences.Contains(item.Sequence));
            return ValueTask.FromResult(MetadataError.None);
        }
    }

    public ValueTask<BlobUseResult> FindUseAsync(
        BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token)
    {
        lock (state.Gate)
        {
            var kind = PartsAt(bucket, key).Contains(blob) ? BlobUse.Part
                : VersionBlobsAt(bucket, key).Contains(blob) ? BlobUse.Version
                : state.Sets.ContainsKey(blob) ? BlobUse.ReferenceSet
                : state.Queue.Exists(item => item.DeleteBlob == blob) ? BlobUse.Queued
                : BlobUse.Free;
            return ValueTask.FromResult(new BlobUseResult(MetadataError.None, kind));
        }
    }

    public ValueTask<ReferencesResult> ListReferencesAsync(BucketId bucket, ObjectKey key, CancellationToken token)
    {
        lock (state.Gate)
        {
            var sets = state.Sets.Where(
                set => set.Value.Bucket == bucket && set.Value.Key == key).Select(set => set.Key);
            return ValueTask.FromResult(new ReferencesResult(
                MetadataError.None,
                [.. PartsAt(bucket, key).Concat(VersionBlobsAt(bucket, key)).Concat(sets).Distinct()]));
        }
    }

    public ValueTask<ReferencePage> ListSharedAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        lock (state.Gate)
        {
            return ValueTask.FromResult(All(shard, state.Sets.SelectMany(
                set => set.Value.ReferenceIds.Select(referenceId => new ReferenceKey(set.Key, referenceId)))));
        }
    }

    public ValueTask<ReferencePage> ListVersionReferencesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        lock (state.Gate)
        {
            return ValueTask.FromResult(All(shard, state.Versions.Values.SelectMany(versions => versions)
                .Where(version => version.Kind == VersionKind.Object)
                .Select(version => new ReferenceKey(version.Blob.Id, version.ReferenceId))));
        }
    }

    public ValueTask<MetadataError> ReleaseSharedAsync(
        int shard, ReferenceKey reference, CancellationToken token)
    {
        lock (state.Gate)
        {
            state.RemoveReference(reference.Blob, reference.ReferenceId);
            return ValueTask.FromResult(MetadataError.None);
        }
    }

    /// <summary>The model keeps them all together: with the first shard.</summary>
    private static ReferencePage All(int shard, IEnumerable<ReferenceKey> references) =>
        new(MetadataError.None, shard == 0 ? [.. references] : [], default);

    private IEnumerable<BlobId> PartsAt(BucketId bucket, ObjectKey key) => state.Uploads
        .Where(upload => upload.Key.Bucket == bucket && upload.Key.Key == key)
        .SelectMany(upload => upload.Value.Parts.Values)
        .Select(part => part.Blob);

    private IEnumerable<BlobId> VersionBlobsAt(BucketId bucket, ObjectKey key) =>
        (state.Versions.GetValueOrDefault((bucket, key)) ?? [])
            .Where(version => version.Kind == VersionKind.Object)
            .Select(version => version.Blob.Id);
}
