using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>Chooses the tier in which an object's content begins, by its bucket and its storage class. Pure.</summary>
public static class ObjectPlacement
{
    public const string Auto = "auto";
    public const string Fast = "fast";
    public const string Slow = "slow";

    /// <summary>The bucket's setting: one of the three words.</summary>
    public static string Of(BucketRecord bucket) =>
        !bucket.Settings.TryGetValue(BucketSettingNames.Tier, out var value) ? Auto
        : value.Span.SequenceEqual("slow"u8) ? Slow
        : Fast;

    public static bool IsSlow(BucketRecord bucket, IReadOnlyList<KeyValuePair<string, string>> headers) =>
        Of(bucket, headers) == BlobPlacement.Slow;

    internal static BlobPlacement Of(BucketRecord bucket, IReadOnlyList<KeyValuePair<string, string>> headers)
    {
        if (Of(bucket) is not Auto and var word)
        {
            return word == Slow ? BlobPlacement.Slow : BlobPlacement.Fast;
        }

        for (int i = 0; i < headers.Count; i++)
        {
            if (headers[i] is ("x-amz-storage-class", "STANDARD_IA" or "ONEZONE_IA" or "GLACIER_IR"))
            {
                return BlobPlacement.Slow;
            }
        }

        return BlobPlacement.Auto;
    }
}
