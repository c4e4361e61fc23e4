using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata;

/// <summary>
/// Blob references and garbage queues. They stay in the owning key's shard even after its bucket is deleted.
/// </summary>
public abstract partial class ShardedMetadataStore
{
    public ValueTask<MetadataError> AddReferenceAsync(
        BucketRecord sourceBucket,
        ObjectKey sourceKey,
        ObjectVersion source,
        Guid newReference,
        CancellationToken token)
    {
        var (bucket, key) = source.Blob.OwningKey is { } owningKey
            ? (owningKey.Bucket, owningKey.Key)
            : (sourceBucket, sourceKey);
        ulong version = source.Blob.OwningKey is null ? source.Number : 0;
        var command = new AddReferenceCommand(
            source.Blob.Id, bucket.Id, key, source.ReferenceId, newReference, version);
        return ChangeAsync(ShardOf(bucket, key), command, token);
    }

    public ValueTask<MetadataError> ReleaseReferenceAsync(ReferenceRelease release, CancellationToken token) =>
        ChangeAsync(
            ShardOf(release.OwningKey.Bucket, release.OwningKey.Key),
            new ReleaseReferenceCommand(release.Blob, release.ReferenceId),
            token);

    public async ValueTask<IReadOnlyList<GarbageItem>> ReadGarbageQueueAsync(
        int shard, ulong afterSequence, int maxItems, CancellationToken token)
    {
        if (afterSequence == ulong.MaxValue)
        {
            return [];
        }

        var query = new ScanQuery(
            null,
            StateKeys.Garbage(afterSequence + 1),
            StateKeys.Table(StateKeys.GarbageTable + 1),
            Math.Clamp(maxItems, 1, RecordLimits.Sequences));
        var page = await RequireAsync(_shards[shard], query, token);
        return [.. page.Rows.Select(row => StoredValues.Garbage(row, shard))];
    }

    public async ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token)
    {
        foreach (ulong[] chunk in sequences.Chunk(RecordLimits.Sequences))
        {
            var error = await ChangeAsync(_shards[shard], new AcknowledgeGarbageCommand(chunk), token);
            if (error != MetadataError.None)
            {
                return error;
            }
        }

        return MetadataError.None;
    }
}
