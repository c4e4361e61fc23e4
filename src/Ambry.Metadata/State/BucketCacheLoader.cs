namespace Ambry.Metadata.State;

/// <summary>Loads the bucket cache from the system shard's state and restarts its change journal there.</summary>
internal static class BucketCacheLoader
{
    private const int LoadPage = 256;

    /// <summary>No entry may be applied to the state during the call.</summary>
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
