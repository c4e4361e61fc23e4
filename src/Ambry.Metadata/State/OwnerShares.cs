namespace Ambry.Metadata.State;

/// <summary>
/// Decides whether an owner may have more, by the buckets in memory and by what this process has under way. It is asked
/// before a command is made, and the state machine knows nothing of it: all members decide a command alike, whichever
/// version they are and whatever limits they were given. Several processes at once may go beyond a limit by what each
/// of them had under way. Thread safe, guarded by <c>_gate</c>.
/// </summary>
internal sealed class OwnerShares(BucketCache bucketCache, BucketLimits limits)
{
    private readonly Lock _gate = new();

    // As many as there are changes of buckets under way in this process.
    private readonly List<OwnerShare> _underWay = [];

    /// <summary>
    /// None when there is room, and then <see cref="End"/> has to be called once the catalogue has the change.
    /// </summary>
    public MetadataError Begin(OwnerShare share)
    {
        lock (_gate)
        {
            var then = bucketCache.TotalsOf(share.Owner) + share.More;
            foreach (var other in _underWay)
            {
                if (other.Owner == share.Owner && !IsCounted(other))
                {
                    then += other.More;
                }
            }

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

    /// <summary>Whether the catalogue has a new bucket by now. A document may count twice for a moment.</summary>
    private bool IsCounted(OwnerShare share) => share.More.Buckets > 0 && bucketCache.Find(share.Bucket) is not null;
}

/// <summary>What a change of a bucket adds to what its owner has.</summary>
internal readonly record struct OwnerShare(string Owner, string Bucket, OwnerTotals More);
