using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.Operations;

/// <summary>
/// Blob references and garbage queues. They stay in the owning key's shard even after its bucket is deleted.
/// </summary>
internal sealed class ReferenceOperations(ShardSet shards)
{
    private const int ReferencesOfPage = 1000;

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
        return shards.ChangeAsync(shards.ShardOf(bucket, key), command, token);
    }

    public ValueTask<MetadataError> ReleaseReferenceAsync(ReferenceRelease release, CancellationToken token) =>
        shards.ChangeAsync(
            shards.ShardOf(release.OwningKey.Bucket, release.OwningKey.Key),
            shards.Undo.Wrap(new ReleaseReferenceCommand(release.Blob, release.ReferenceId)),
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
        var page = await ShardSet.RequireAsync(shards.All[shard], query, token);
        return [.. page.Rows.Select(row => StoredValues.Garbage(row, shard))];
    }

    public async ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token)
    {
        foreach (ulong[] chunk in sequences.Chunk(RecordLimits.Sequences))
        {
            var error = await shards.ChangeAsync(shards.All[shard], new AcknowledgeGarbageCommand(chunk), token);
            if (error != MetadataError.None)
            {
                return error;
            }
        }

        return MetadataError.None;
    }

    public async ValueTask<ReferencePage> ListSharedAsync(int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        var page = await ScanTableAsync(shard, StateKeys.ReferenceTable, from, token);
        return page.Error != MetadataError.None
            ? new ReferencePage(page.Error, [], default)
            : new ReferencePage(
                MetadataError.None,
                [.. page.Rows.Select(row => StateKeys.ReadReference(row.Key.Span))],
                page.IsTruncated ? (byte[])[.. page.Rows[^1].Key.Span, 0] : default);
    }

    /// <remarks>
    /// An older version may become current and so move before the cursor. A page that ends within a key is therefore
    /// followed by all versions of that key. The rows of undo come last, because a reference moves there.
    /// </remarks>
    public async ValueTask<ReferencePage> ListVersionReferencesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        bool isTrash = from.Span is [StateKeys.TrashTable, ..];
        var page = await ScanTableAsync(shard, isTrash ? StateKeys.TrashTable : StateKeys.ObjectTable, from, token);
        if (page.Error != MetadataError.None)
        {
            return new ReferencePage(page.Error, [], default);
        }

        ReadOnlyMemory<byte> next = isTrash ? default : StateKeys.Table(StateKeys.TrashTable);
        if (page.IsTruncated)
        {
            var last = page.Rows[^1].Key;
            next = !isTrash && StateKeys.CurrentOf(last.Span) is { } name
                && name.AsSpan().SequenceCompareTo(from.Span) > 0
                ? name
                : (byte[])[.. last.Span, 0];
        }

        return new ReferencePage(
            MetadataError.None,
            [
                .. page.Rows.Select(row => StoredValues.Version(TrashCodec.VersionIn(row.Key.Span, row.Value!.Value)))
                    .Where(version => version.Kind == VersionKind.Object)
                    .Select(version => new ReferenceKey(version.Blob.Id, version.ReferenceId)),
            ],
            next);
    }

    public ValueTask<MetadataError> ReleaseSharedAsync(int shard, ReferenceKey reference, CancellationToken token) =>
        shards.ChangeAsync(
            shards.All[shard], new ReleaseReferenceCommand(reference.Blob, reference.ReferenceId), token);

    private async ValueTask<ShardPage> ScanTableAsync(
        int shard, byte table, ReadOnlyMemory<byte> from, CancellationToken token) => await shards.All[shard].ReadAsync(
        new ScanQuery(
            null,
            from.IsEmpty ? StateKeys.Table(table) : from,
            StateKeys.Table((byte)(table + 1)),
            ReferencesOfPage),
        token);
}
