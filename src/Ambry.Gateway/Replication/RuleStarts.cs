using Ambry.Gateway.Documents;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Gateway.Replication;

/// <summary>Keeps new versions newer than the replication rules when a site's clock is set back. Stateless.</summary>
public static class RuleStarts
{
    /// <exception cref="IOException">The rules cannot be read or stored now.</exception>
    public static async Task LowerAsync(IMetadataStore store, ulong limit, CancellationToken token)
    {
        const string Name = BucketSettingNames.Replication;
        foreach (var bucket in (await store.ListBucketsAsync(token)).Where(one => one.HasSetting(Name)))
        {
            if (await store.FindBucketSettingAsync(bucket, Name, token) is not { } stored)
            {
                continue;
            }

            var rules = ReplicationRules.FromStored(stored);
            if (rules.All.Any(rule => rule.Start.Any(start => start > limit)))
            {
                var lowered = BucketDocument.ToBytes(rules.ToXml(
                    rule => (rule with { Start = [.. rule.Start.Select(one => Math.Min(one, limit))] }).ToStored()));
                var error = (await store.SetBucketSettingAsync(bucket, Name, lowered, token)).Error;
                if (error is not (MetadataError.None or MetadataError.NoSuchBucket))
                {
                    throw new IOException($"The replication rules of {bucket.Name} cannot be stored: {error}.");
                }
            }
        }
    }
}
