namespace Ambry.Metadata;

/// <summary>
/// Per-owner quotas in the system shard, which every process caches. An owner above a limit keeps existing data but
/// cannot add more. Immutable.
/// </summary>
public sealed record BucketLimits
{
    /// <summary>AWS's default for an account.</summary>
    public int BucketsPerOwner { get; init; } = 10_000;

    /// <summary>
    /// The total size of an owner's long bucket settings, such as CORS rules and tags: 6 KB per bucket at the bucket
    /// limit.
    /// </summary>
    public long DocumentBytesPerOwner { get; init; } = 64 * 1024 * 1024;

    /// <summary>The cache size for long settings. A setting is typically read by many requests or by none.</summary>
    public long DocumentCacheBytes { get; init; } = 16 * 1024 * 1024;
}
