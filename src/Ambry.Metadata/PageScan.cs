namespace Ambry.Metadata;

/// <summary>A scan of From ≤ key &lt; To that is bounded in items and in bytes; an empty To is no bound.</summary>
/// <param name="BypassesCache">The scan reads each item once, so it must not evict the items of other readers.</param>
internal readonly record struct PageScan(
    ReadOnlyMemory<byte> From,
    ReadOnlyMemory<byte> To,
    int Limit,
    IScanProjection? Projection = null,
    bool BypassesCache = false)
{
    /// <summary>A page ends with the item that reaches this size. 1,000 ordinary items take a third of it.</summary>
    public const int BytesMax = 1 << 20;
}

/// <param name="IsTruncated">More items may follow the last one.</param>
internal readonly record struct ScannedPage(IReadOnlyList<ShardItem> Items, bool IsTruncated);
