using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Host.Serving;

namespace Ambry.Host.Dev;

/// <summary>Creates the configured buckets of a node whose metadata store is local. Stateless.</summary>
internal static class StartupBuckets
{
    /// <exception cref="StartupException">A bucket cannot be created.</exception>
    public static async Task CreateAsync(S3Options s3, ServerNode node, CancellationToken token)
    {
        if (s3.Buckets.Count == 0)
        {
            return;
        }

        await node.Gateway!.Opening.WaitAsync(token);
        RootBuckets buckets = node.Gateway.S3?.Gateway.RootBuckets
            ?? throw new StartupException("the buckets cannot be created: the S3 gateway did not open.");
        foreach (StartupBucket bucket in s3.Buckets)
        {
            if (await buckets.EnsureAsync(bucket.Name, bucket.Policy, token) is { } fault)
            {
                throw new StartupException($"the bucket {bucket.Name} cannot be created: {fault}.");
            }
        }
    }
}
