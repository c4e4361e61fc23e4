using Ambry.Metadata.Quotas;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Removes all that a shard knows of objects, for a restore of the users and settings alone. Pure.</summary>
internal static class ObjectRows
{
    public static List<ShardItem> Without(List<ShardItem> items) =>
        [.. items.Where(item => !IsOfObjects(item.Key.Span)).Select(WithoutUsage)];

    private static bool IsOfObjects(ReadOnlySpan<byte> key) =>
        key is [>= StateKeys.ObjectTable and <= StateKeys.GarbageTable and not StateKeys.EndedFallbackTable, ..];

    /// <summary>The row also has the quota's limit and the bucket's owner, which stay.</summary>
    private static ShardItem WithoutUsage(ShardItem item) =>
        item.Key.Span is [StateKeys.BucketUsageTable or StateKeys.OwnerUsageTable, ..]
            ? item with
            {
                Value = QuotaCodec.Encode(
                    QuotaCodec.Account(item.Value) with { Used = default, Released = default, UsedAtFreeze = default }),
            }
            : item;
}
