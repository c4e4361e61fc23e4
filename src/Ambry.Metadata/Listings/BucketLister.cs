using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>The range of a listing: one table of a bucket, narrowed by a prefix and rolled up at a delimiter.</summary>
/// <param name="After">The key marker; empty for none.</param>
/// <param name="From">Overrides the start position when it is not simply after the marker's key.</param>
internal sealed record ListRange(
    byte Table,
    BucketId Bucket,
    ReadOnlyMemory<byte> Prefix,
    ReadOnlyMemory<byte> Delimiter,
    ReadOnlyMemory<byte> After,
    ReadOnlyMemory<byte>? From = null,
    bool WithVersions = false);

internal sealed record ListedKeys<T>(MetadataError Error, List<T> Items, bool IsTruncated);

/// <summary>Lists the keys of a bucket in byte order over all its shards. Stateless.</summary>
internal static class BucketLister
{
    /// <param name="show">Makes an item of a key and its row. The row of a common prefix has no value.</param>
    public static async ValueTask<ListedKeys<T>> ListAsync<T>(
        IReadOnlyList<IShard> shards,
        ListRange range,
        int maxItems,
        Func<ReadOnlyMemory<byte>, ShardRow, T> show,
        CancellationToken token)
    {
        var page = new ListingCollector<T>(maxItems, show);
        using var merge = maxItems > 0 ? Open(shards, range, maxItems) : null;
        if (merge is null)
        {
            return new ListedKeys<T>(MetadataError.None, page.Items, IsTruncated: false);
        }

        do
        {
            await merge.FillAsync(token);
            page.TakeFrom(merge, token);
        }
        while (!page.IsTruncated && merge.NeedsFill);

        return new ListedKeys<T>(page.IsTruncated ? MetadataError.None : merge.Error, page.Items, page.IsTruncated);
    }

    private static RowMerge? Open(IReadOnlyList<IShard> shards, ListRange range, int maxItems)
    {
        var bucket = StateKeys.BucketPrefix(range.Table, range.Bucket);
        byte[] end = StateKeys.Successor(range.Prefix.Span) is { } behind
            ? StateKeys.Name(range.Table, range.Bucket, behind)
            : StateKeys.Successor(bucket)!;
        ReadOnlyMemory<byte> from = StateKeys.Name(range.Table, range.Bucket, range.Prefix.Span);
        if (!range.After.IsEmpty)
        {
            if (Behind(range) is not { } start)
            {
                return null;
            }

            from = start.Span.SequenceCompareTo(from.Span) > 0 ? start : from;
        }

        if (from.Span.SequenceCompareTo(end) >= 0)
        {
            return null;
        }

        var query = new KeysQuery(
            range.Table,
            range.Bucket,
            from,
            end,
            range.Prefix.Length,
            range.Delimiter,
            range.WithVersions,
            maxItems + 1);
        return new RowMerge(shards, query);
    }

    /// <summary>
    /// The start position after a marker; null if nothing can follow it. A common prefix sorts before every marker
    /// inside it, so such a marker passes the whole prefix.
    /// </summary>
    private static ReadOnlyMemory<byte>? Behind(ListRange range)
    {
        var after = range.After.Span;
        if (after.StartsWith(range.Prefix.Span)
            && CommonPrefix.Length(after, range.Prefix.Length, range.Delimiter.Span) is var length and > 0)
        {
            return StateKeys.Successor(after[..length]) is { } successor
                ? StateKeys.Name(range.Table, range.Bucket, successor)
                : (ReadOnlyMemory<byte>?)null;
        }

        if (range.From is { } from)
        {
            return from;
        }

        byte[] next = new byte[after.Length + 1];
        after.CopyTo(next);
        return StateKeys.Name(range.Table, range.Bucket, next);
    }
}
