using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Feed.Replication;

/// <summary>Keeps new versions newer than the replication rules when a site's clock is set back. Stateless.</summary>
public static class RuleStarts
{
    /// <exception cref="IOException">The rules cannot be read or stored now.</exception>
    public static async Task LowerAsync(IMetadataStore store, ulong limit, CancellationToken token)
    {
        const string Name = BucketSettingNames.Replication;
        foreach (var bucket in (await store.ListBucketsAsync(token)).Where(one => one.HasSetting(Name)))
        {
            if (await store.FindBucketSettingAsync(bucket, Name, token) is { } stored
                && ReplicationRules.FromStored(stored).TryLowerStarts(limit, out var lowered))
            {
                var error = (await store.SetBucketSettingAsync(bucket, Name, lowered, token)).Error;
                if (error is not (MetadataError.None or MetadataError.NoSuchBucket))
                {
                    throw new IOException($"The replication rules of {bucket.Name} cannot be stored: {error}.");
                }
            }
        }
    }
}
