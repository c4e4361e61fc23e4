using System.Diagnostics;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Search;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Shards;

/// <summary>Runs queries against a shard state that is ready for reads. Stateless.</summary>
internal static class ShardQueries
{
    /// <summary>Bounds the keys and values of one response, which must fit a network frame.</summary>
    public const int AnswerBytesMax = 4 << 20;

    public static async ValueTask<ShardPage> AnswerAsync(
        IShardState state, ShardQuery query, CancellationToken token)
    {
        if (query.Bucket is { } bucket && await state.GetAsync(StateKeys.Closed(bucket), token) is not null)
        {
            return ShardPage.Refused(MetadataError.NoSuchBucket);
        }

        switch (query)
        {
            case GetQuery get:
                return await state.GetAsync(get.Key, token) is { } value
                    ? new ShardPage(MetadataError.None, [new ShardRow(get.Key, value)], IsTruncated: false)
                    : new ShardPage(MetadataError.None, [], IsTruncated: false);
            case ScanQuery scan:
                return await ScanAsync(state, scan, token);
            case VersionQuery version:
                return await VersionQueries.FindAsync(state, version, token);
            case BlobUseQuery uses:
                return await BlobUseQueries.ListAsync(state, uses, token);
            case KeysQuery names:
                return await KeyLister.ListAsync(state, names, AnswerBytesMax, token);
            case SearchQuery search:
                return await new ShardSearch(search).RunAsync(state, token);
            case FeedQuery feed:
                return await FeedQueries.AnswerAsync(state, feed, token);
            default:
                throw new UnreachableException();
        }
    }

    private static async ValueTask<ShardPage> ScanAsync(IShardState state, ScanQuery query, CancellationToken token)
    {
        var items = await state.ScanAsync(query.From, query.To, query.Limit, token);
        var rows = new List<ShardRow>(items.Count);
        long bytes = 0;
        foreach (var item in items)
        {
            bytes += item.Key.Length + item.Value.Length;
            if (rows.Count > 0 && bytes > AnswerBytesMax)
            {
                return new ShardPage(MetadataError.None, rows, IsTruncated: true);
            }

            rows.Add(new ShardRow(item.Key, item.Value));
        }

        return new ShardPage(MetadataError.None, rows, items.Count == query.Limit);
    }
}
