namespace Ambry.Metadata;

/// <summary>
/// The part of each item that a scan's caller needs. A state may return projected items in place of stored ones, so
/// projecting an item twice must equal projecting it once. Pure.
/// </summary>
internal interface IScanProjection
{
    /// <summary>The item with the same key and possibly a shorter value; null when the caller ignores it.</summary>
    ShardItem? Project(ShardItem item);
}
