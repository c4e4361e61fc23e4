namespace Ambry.Metadata.State;

/// <summary>Brings the catalogue of buckets in line with the state of the system shard, and begins its journal anew
/// there.</summary>
internal static class BucketCacheLoader
{
    private const int LoadPage = 256;

    /// <summary>Nothing is applied to the state meanwhile.</summary>
    public static async ValueTask LoadAsync(IShardState system, BucketCache bucketCache, CancellationToken token)
    {
        var gone = bucketCache.Names.ToHashSet(StringComparer.Ordinal);
        ReadOnlyMemory<byte> from = StateKeys.Table(StateKeys.BucketTable);
        while (true)
        {
            var page = await system.ScanAsync(from, StateKeys.Table(StateKeys.BucketTable + 1), LoadPage, token);
            var changes = page.Select(item => StoredValues.Bucket(item.Value))
                .Select(bucket => new BucketChange(bucket.Record.Name, bucket))
                .ToArray();
            gone.ExceptWith(changes.Select(change => change.Name));
            bucketCache.Apply(changes);
            if (page.Count < LoadPage)
            {
                break;
            }

            from = (byte[])[.. page[^1].Key.Span, 0];
        }

        bucketCache.Apply([.. gone.Select(name => new BucketChange(name, null))]);
        bucketCache.Changes.Restart((ulong)system.AppliedIndex);
    }
}
