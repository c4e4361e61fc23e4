namespace Ambry.Metadata;

/// <summary>
/// Usage counters and hard limits for buckets and owners; docs/adr/0021-quota-shares.md. A write beyond a limit fails
/// with BucketQuotaExceeded or OwnerQuotaExceeded. Thread safe. Every method throws <see cref="IOException"/> if a
/// shard is unavailable or a replica is not upgraded, and may then be repeated.
/// </summary>
public interface IQuotas
{
    /// <summary>Starts the counters for good and counts the existing data. Resumes an interrupted count.</summary>
    ValueTask CountAsync(CancellationToken token);

    /// <summary>Reads the counters, with every acknowledged write. Null until the existing data is counted.</summary>
    ValueTask<UsageReport?> ReadAsync(CancellationToken token);

    /// <summary>Reads the counters of one bucket. Null if it has no limits.</summary>
    ValueTask<UsageLine?> FindLimitedAsync(BucketRecord bucket, CancellationToken token);

    /// <summary>Replaces a bucket's limits; counts first if necessary. They bind every write on return.</summary>
    ValueTask SetAsync(BucketRecord bucket, Quota quota, CancellationToken token);

    /// <summary>Replaces the limits for all present and future buckets of an owner together.</summary>
    ValueTask SetAsync(string owner, Quota quota, CancellationToken token);

    /// <summary>Charges every bucket to its present owner. Completes a transfer that a crash interrupted.</summary>
    ValueTask ReconcileOwnersAsync(CancellationToken token);
}

/// <summary>Hard limits; null for none.</summary>
public readonly record struct Quota(long? Bytes = null, long? Objects = null)
{
    internal Usage Limit => new(Bytes ?? long.MaxValue, Objects ?? long.MaxValue);

    internal static Quota Of(Usage limit) => new(
        limit.Bytes == long.MaxValue ? null : limit.Bytes, limit.Objects == long.MaxValue ? null : limit.Objects);
}

/// <param name="Bucket">Null in the line of an owner.</param>
public sealed record UsageLine(string? Bucket, string Owner, Usage Used, Quota Quota);

/// <param name="Owners">The owners that have a bucket or a quota.</param>
public sealed record UsageReport(IReadOnlyList<UsageLine> Buckets, IReadOnlyList<UsageLine> Owners);
