namespace Ambry.Metadata.State;

/// <summary>
/// Enforces owner quotas from the bucket cache and this process's changes in flight. The check runs before a command is
/// created, outside the state machine, so all replicas apply a command alike whatever their release and limits.
/// Concurrent processes may exceed a limit by their changes in flight. Thread safe, guarded by <c>_gate</c>.
/// </summary>
internal sealed class OwnerShares(BucketCache bucketCache, BucketLimits limits)
{
    private readonly Lock _gate = new();

    // One item per bucket change in flight in this process.
    private readonly List<OwnerShare> _underWay = [];

    /// <summary>
    /// Returns None if the quota allows the change. The caller must then call <see cref="End"/> once the bucket cache
    /// has the change.
    /// </summary>
    public MetadataError Begin(OwnerShare share)
    {
        lock (_gate)
        {
            var then = bucketCache.TotalsOf(share.Owner, _underWay) + share.More;
            if (share.More.Buckets > 0 && then.Buckets > limits.BucketsPerOwner)
            {
                return MetadataError.TooManyBuckets;
            }

            if (share.More.DocumentBytes > 0 && then.DocumentBytes > limits.DocumentBytesPerOwner)
            {
                return MetadataError.TooLarge;
            }

            _underWay.Add(share);
            return MetadataError.None;
        }
    }

    public void End(OwnerShare share)
    {
        lock (_gate)
        {
            _underWay.Remove(share);
        }
    }
}

/// <summary>The usage that a bucket change adds to its owner's totals.</summary>
internal readonly record struct OwnerShare(string Owner, string Bucket, OwnerTotals More);
