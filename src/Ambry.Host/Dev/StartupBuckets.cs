using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Host.Serving;
using Ambry.Objects;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Dev;

/// <summary>Creates the configured buckets of a node whose metadata store is local. Stateless.</summary>
internal static class StartupBuckets
{
    /// <exception cref="StartupException">A bucket cannot be created.</exception>
    public static async Task CreateAsync(S3Options s3, ServerNode node, ILoggerFactory logs, CancellationToken token)
    {
        if (s3.Buckets.Count == 0)
        {
            return;
        }

        TimeProvider time = TimeProvider.System;
        var objects = new ObjectStore(
            node.MetadataStore.Store!, node.Router!, node.Ids, time, logs.CreateLogger<ObjectStore>());
        var buckets = new RootBuckets(objects, new GatewayOptions { Region = s3.Region }, time);
        foreach (StartupBucket bucket in s3.Buckets)
        {
            if (await buckets.EnsureAsync(bucket.Name, bucket.Policy, token) is { } fault)
            {
                throw new StartupException($"the bucket {bucket.Name} cannot be created: {fault}.");
            }
        }
    }
}
