using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Search;

/// <summary>
/// Runs one step of a search over the same range of keys in all shards of a bucket, so that one key is the whole
/// cursor. The first shard sets the range. Keys are spread evenly, so the others nearly always cover it; if one stops
/// earlier, the range shrinks and is read again. Stateless.
/// </summary>
internal static class BucketSearch
{
    /// <summary>About ten milliseconds of work for all shards together.</summary>
    private const int StepRows = 16 * 1024;

    public static async ValueTask<SearchResult> StepAsync(
        IReadOnlyList<IShard> shards, BucketId bucket, SearchStep step, CancellationToken token, int rows = StepRows)
    {
        int share = Math.Clamp(rows / shards.Count, 1, ShardSearch.RowsMax / 2);
        var query = new SearchQuery(bucket, step, Through: default, share);
        var first = await shards[0].ReadAsync(query, token);
        query = query with { Through = first.Next.GetValueOrDefault(), Rows = 2 * share };
        ShardPage[] pages = first.Error != MetadataError.None
            ? [first]
            : [first with { IsTruncated = false }, .. await ReadAsync(shards.Skip(1), query, token)];
        while (true)
        {
            if (Array.Find(pages, page => page.Error != MetadataError.None) is { } failed)
            {
                return new SearchResult(failed.Error, null);
            }

            ObjectKey[] ends =
                [.. pages.Where(page => page.IsTruncated).Select(page => new ObjectKey(page.Next!.Value))];
            if (ends.Length == 0)
            {
                return new SearchResult(MetadataError.None, Merge(pages, query));
            }

            query = query with { Through = ends.Min().Bytes };
            pages = await ReadAsync(shards, query, token);
        }
    }

    private static Task<ShardPage[]> ReadAsync(
        IEnumerable<IShard> shards, SearchQuery query, CancellationToken token) =>
        Task.WhenAll(shards.Select(shard => shard.ReadAsync(query, token).AsTask()));

    private static SearchedRange Merge(ShardPage[] pages, SearchQuery query)
    {
        var matches = new SearchTally(query.Step.Order, query.Step.Limit);
        var ranges = Array.ConvertAll(pages, page => ShardSearch.ReadSummary(page, matches));
        ListItem[] candidates =
            [.. pages.SelectMany(page => page.Rows.Skip(1)).Select(row => new ListItem(row.Key, row.Value))];
        Array.Sort(candidates, (one, other) => one.Key.Span.SequenceCompareTo(other.Key.Span));
        var last = ranges.Max(range => new ObjectKey(range.Last));
        return new SearchedRange(matches, candidates, ranges.Sum(range => range.Examined), last.Bytes, query.Through);
    }
}
