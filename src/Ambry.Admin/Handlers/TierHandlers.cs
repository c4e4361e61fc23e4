using System.Text;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Admin.Handlers;

internal static class TierHandlers
{
    public static readonly AdminHandler GetBucket = AdminHandler.Of<BucketTierRequest, BucketTier>(
        TierApi.GetBucket,
        async (call, request) =>
            Describe(call, request.Bucket, ObjectPlacement.Of(await call.RequireBucketAsync(request.Bucket))));

    public static readonly AdminHandler SetBucket = AdminHandler.Of(TierApi.SetBucket, async (call, request) =>
    {
        string tier = request.Tier.Trim().ToLowerInvariant();
        if (tier is not (ObjectPlacement.Auto or ObjectPlacement.Fast or ObjectPlacement.Slow))
        {
            return AdminError.Invalid("the tier has to be auto, fast or slow");
        }

        BucketRecord bucket = await call.RequireBucketAsync(request.Bucket);
        var value = tier == ObjectPlacement.Auto ? (ReadOnlyMemory<byte>?)null : Encoding.UTF8.GetBytes(tier);
        var stored = await new BucketOperations(call.Process.Store, call.Process.Time)
            .SetBucketSettingAsync(bucket.Ref, BucketSettingNames.Tier, value, call.Token);
        return stored.Error == ObjectError.None
            ? Describe(call, bucket.Name, tier)
            : BucketCalls.ToError(bucket.Name, stored.Error);
    });

    private static BucketTier Describe(AdminContext call, string bucket, string tier) =>
        new(bucket, tier, SetTiers.FastNodes(call.Process.Node.Maps.Live.Current.Layout).Any());
}
