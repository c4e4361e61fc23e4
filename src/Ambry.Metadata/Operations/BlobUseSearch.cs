using Ambry.Log;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Operations;

/// <summary>Finds the references to a blob, for the garbage scan.</summary>
internal sealed class BlobUseSearch(ShardSet shards)
{
    /// <summary>Bounds the retries for a key that changes while it is read.</summary>
    private const int MaxReadTries = 8;

    public async ValueTask<BlobUseResult> FindUseAsync(
        BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token)
    {
        foreach (var shard in OwningShardsOf(bucket, key))
        {
            var used = await ReadUsesAsync(shard, bucket, key, blob, token);
            if (used.Error != MetadataError.None || used.Rows.Count > 0)
            {
                return new BlobUseResult(used.Error, used.Rows.Count > 0 ? used.Rows[0].Kind : BlobUse.Free);
            }

            if (await IsQueuedAsync(shard, blob, token) is var (error, isQueued)
                && (error != MetadataError.None || isQueued))
            {
                return new BlobUseResult(error, BlobUse.Queued);
            }
        }

        return new BlobUseResult(MetadataError.None, BlobUse.Free);
    }

    public async ValueTask<ReferencesResult> ListReferencesAsync(
        BucketId bucket, ObjectKey key, CancellationToken token)
    {
        var blobs = new HashSet<BlobId>();
        foreach (var shard in OwningShardsOf(bucket, key))
        {
            var used = await ReadUsesAsync(shard, bucket, key, blob: null, token);
            blobs.UnionWith(used.Rows.Select(row => row.Blob));
            if (used.Error != MetadataError.None)
            {
                return new ReferencesResult(used.Error, [.. blobs]);
            }
        }

        return new ReferencesResult(MetadataError.None, [.. blobs]);
    }

    /// <summary>The shard of a key, or every possible shard if the bucket and its shard count are gone.</summary>
    private IEnumerable<IShard> OwningShardsOf(BucketId bucket, ObjectKey key) =>
        SlotMap.OwningShardsOf(bucket, key, shards.Buckets.Find(bucket)?.ShardCount, shards.Count)
            .Select(number => shards.All[number]);

    private static async ValueTask<BlobUses> ReadUsesAsync(
        IShard shard, BucketId bucket, ObjectKey key, BlobId? blob, CancellationToken token)
    {
        BlobUses used = default;
        for (int i = 0; i < MaxReadTries; i++)
        {
            var before = await CurrentVersionAsync(shard, bucket, key, token);
            used = await ReadUsesOnceAsync(shard, bucket, key, blob, token);
            if (before.Error != MetadataError.None || used.Error != MetadataError.None)
            {
                return used with { Error = used.Error == MetadataError.None ? before.Error : used.Error };
            }

            if (blob is not null && used.Rows.Count > 0)
            {
                return used;
            }

            var after = await CurrentVersionAsync(shard, bucket, key, token);
            if (after == before)
            {
                return used;
            }
        }

        return used with { Error = MetadataError.Busy };
    }

    private static async ValueTask<BlobUses> ReadUsesOnceAsync(
        IShard shard, BucketId bucket, ObjectKey key, BlobId? blob, CancellationToken token)
    {
        var rows = new List<(BlobUse, BlobId)>();
        var query = new BlobUseQuery(bucket, key, blob, default);
        while (true)
        {
            var page = await shard.ReadAsync(query, token);
            if (page.Error != MetadataError.None)
            {
                return new BlobUses(page.Error, []);
            }

            foreach (var row in page.Rows)
            {
                rows.Add(BlobUseCodec.TryDecode(row.Value!.Value.Span, out var kind, out var used)
                    ? (kind, used)
                    : throw new CorruptRecordException("A row of blob uses does not decode."));
            }

            if (!page.IsTruncated || page.Next is not { } next)
            {
                return new BlobUses(MetadataError.None, rows);
            }

            query = query with { From = next };
        }
    }

    /// <summary>0 when there is none.</summary>
    private static async ValueTask<(MetadataError Error, ulong Version)> CurrentVersionAsync(
        IShard shard, BucketId bucket, ObjectKey key, CancellationToken token)
    {
        var page = await shard.ReadAsync(new GetQuery(null, StateKeys.Object(bucket, key)), token);
        return (page.Error, page.Rows.Count > 0 ? StoredValues.Version(page.Rows[0].Value!.Value).Number : 0);
    }

    /// <summary>Called only for unreferenced blobs, so the queue is rarely scanned.</summary>
    private static async ValueTask<(MetadataError Error, bool IsQueued)> IsQueuedAsync(
        IShard shard, BlobId blob, CancellationToken token)
    {
        ReadOnlyMemory<byte> from = StateKeys.Garbage(0);
        while (true)
        {
            var query = new ScanQuery(
                null, from, StateKeys.Table(StateKeys.GarbageTable + 1), RecordLimits.Sequences);
            var page = await shard.ReadAsync(query, token);
            if (page.Error != MetadataError.None
                || page.Rows.Any(row => StoredValues.Garbage(row, shard.Number).DeleteBlob == blob))
            {
                return (page.Error, page.Error == MetadataError.None);
            }

            if (!page.IsTruncated || page.Rows.Count == 0)
            {
                return (MetadataError.None, false);
            }

            from = (byte[])[.. page.Rows[^1].Key.Span, 0];
        }
    }

    private readonly record struct BlobUses(MetadataError Error, IReadOnlyList<(BlobUse Kind, BlobId Blob)> Rows);
}
