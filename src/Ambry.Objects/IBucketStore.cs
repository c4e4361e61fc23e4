using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>
/// Buckets and their settings: the part of <see cref="IObjectStore"/> that needs no blobs, and so also works in a
/// process without a router. Thread safe.
/// </summary>
public interface IBucketStore
{
    /// <summary>
    /// Creates a bucket with its settings atomically. BucketExists carries the existing bucket; TooManyBuckets means
    /// that the owner has reached the limit.
    /// </summary>
    ValueTask<Outcome<BucketRecord>> CreateBucketAsync(CreateBucketRequest request, CancellationToken token);

    ValueTask<Outcome<BucketRecord>> FindBucketAsync(BucketRef bucket, CancellationToken token);

    /// <summary>Returns a bucket setting, or null. Returns the same array for as long as it is cached.</summary>
    /// <param name="name">One of <see cref="BucketSettingNames"/>.</param>
    /// <exception cref="IOException">The setting is not cached and cannot be read.</exception>
    ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(BucketRecord bucket, string name, CancellationToken token);

    /// <summary>Reads a setting that applies to all buckets of an owner, or returns null. Never cached.</summary>
    /// <param name="name">One of <see cref="BucketSettingNames"/>.</param>
    /// <exception cref="IOException">The setting cannot be read.</exception>
    ValueTask<ReadOnlyMemory<byte>?> FindAccountSettingAsync(string owner, string name, CancellationToken token);

    /// <param name="value">Null removes it.</param>
    ValueTask<ObjectError> SetAccountSettingAsync(
        string owner, string name, ReadOnlyMemory<byte>? value, CancellationToken token);

    /// <summary>Reads a bucket's usage and limits; null if it has no limits. Never cached.</summary>
    /// <exception cref="IOException">A shard is unavailable.</exception>
    ValueTask<UsageLine?> FindUsageAsync(BucketRecord bucket, CancellationToken token);

    /// <summary>By name, in ordinal order.</summary>
    ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token);

    /// <summary>
    /// Returns BucketNotEmpty if the bucket has a version or delete marker. Aborts unfinished uploads.
    /// </summary>
    ValueTask<ObjectError> DeleteBucketAsync(BucketRef bucket, CancellationToken token);

    /// <summary>
    /// Sets or removes a bucket setting and returns the updated bucket. Removing an absent setting succeeds. Returns
    /// TooLarge above 256 KiB per value, 2 MiB per bucket, or the owner's quota.
    /// </summary>
    /// <param name="name">One of <see cref="BucketSettingNames"/>.</param>
    /// <param name="value">Null removes it.</param>
    ValueTask<Outcome<BucketRecord>> SetBucketSettingAsync(
        BucketRef bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token);

    /// <summary>
    /// Permanently bars metadata replicas of releases without version fields, or returns NotUpgraded. Writes with such
    /// fields call it themselves. Free after the first success.
    /// </summary>
    ValueTask<ObjectError> RequireUpgradeAsync(CancellationToken token);
}
