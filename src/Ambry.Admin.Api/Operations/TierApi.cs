using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Fast and slow disks. The status has their figures, and the progress of cooling.</summary>
public static class TierApi
{
    public static readonly AdminOperation<NoRequest, LayoutEdit> Flush = new(
        "POST /tiers/flush",
        "ambry:FlushTier",
        OperatorRight.Operate,
        "Begins to move all content from the fast disks to the slow ones.")
    {
        Page = "tiers.md#cooling",
    };

    public static readonly AdminOperation<BucketTierRequest, BucketTier> GetBucket = new(
        "GET /buckets/{bucket}/tier",
        "ambry:GetBucketTier",
        OperatorRight.Read,
        "Returns the tier in which a bucket's new objects begin.");

    public static readonly AdminOperation<SetBucketTierRequest, BucketTier> SetBucket = new(
        "POST /buckets/{bucket}/tier",
        "ambry:PutBucketTier",
        OperatorRight.Operate,
        "Sets the tier in which a bucket's new objects begin.")
    {
        Page = "tiers.md#choose-where-objects-begin",
    };
}

public sealed record BucketTierRequest(string Bucket);

/// <param name="Tier">auto, fast or slow.</param>
public sealed record SetBucketTierRequest(string Bucket, string Tier);

/// <param name="Tier">auto, fast or slow.</param>
/// <param name="HasFastDisks">Without them, the tier has no effect.</param>
public sealed record BucketTier(string Bucket, string Tier, bool HasFastDisks);

[JsonSerializable(typeof(BucketTierRequest))]
[JsonSerializable(typeof(SetBucketTierRequest))]
[JsonSerializable(typeof(BucketTier))]
internal sealed partial class TierJson : JsonSerializerContext;
