using System.Text;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Quotas;

/// <summary>The subject of a quota: a bucket, or an owner if <paramref name="Owner"/> is set.</summary>
internal readonly record struct QuotaScope(BucketId Bucket, string? Owner)
{
    public static QuotaScope Of(BucketId bucket) => new(bucket, null);

    public static QuotaScope Of(string owner) => new(default, owner);

    public static QuotaScope OfKey(ReadOnlySpan<byte> key) => key[0] == StateKeys.BucketUsageTable
        ? Of(StateKeys.BucketOf(key))
        : Of(Encoding.UTF8.GetString(key[1..]));

    public byte[] ToKey() => Owner is null
        ? StateKeys.BucketPrefix(StateKeys.BucketUsageTable, Bucket)
        : [StateKeys.OwnerUsageTable, .. Encoding.UTF8.GetBytes(Owner)];
}
