using Ambry.Log;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>
/// Lists the keys of one shard. The cost is proportional to the page: a common prefix is one seek, however many keys
/// share it. Stateless.
/// </summary>
internal static class KeyLister
{
    /// <summary>After a common prefix the next item is likely to be another one, so little is read ahead.</summary>
    private const int PageWithDelimiter = 8;

    /// <summary>How many older versions of a key the scan steps over before it seeks past the rest.</summary>
    private const int StepsOverVersions = 4;

    /// <summary>The initial capacity of the row list.</summary>
    private const int RowsAtFirst = 512;

    /// <summary>The most rows that one page examines. A long run of delete markers takes several pages.</summary>
    public const int LooksMax = 8192;

    public static async ValueTask<ShardPage> ListAsync(
        IShardState state, KeysQuery query, int bytesMax, CancellationToken token)
    {
        var rows = new List<ShardRow>(Math.Min(query.Limit, RowsAtFirst));
        long bytes = 0;
        int stepped = 0;
        int looks = 0;
        int page = query.Delimiter.IsEmpty ? query.Limit + 1 : PageWithDelimiter;
        var cursor = new ShardCursor(state, query, page);
        while (true)
        {
            if (cursor.NeedsFill)
            {
                await cursor.FillAsync(token);
            }

            if (!cursor.HasCurrent)
            {
                return new ShardPage(MetadataError.None, rows, IsTruncated: false);
            }

            var item = cursor.Current;
            if (++looks > LooksMax)
            {
                return new ShardPage(MetadataError.None, rows, IsTruncated: true, item.Key);
            }

            if (TryPassOver(cursor, query, item, ref stepped))
            {
                continue;
            }

            if (rows.Count == query.Limit || (rows.Count > 0 && bytes > bytesMax))
            {
                return new ShardPage(MetadataError.None, rows, IsTruncated: true);
            }

            stepped = 0;
            byte[]? common = FindCommonPrefix(query, item.Key.Span);
            if (common is null && !cursor.IsWhole)
            {
                await cursor.ReadWholeAsync(token);
                continue;
            }

            bool isLast = !TryTake(cursor, query, item, common, rows);
            var taken = rows[^1];
            bytes += taken.Key.Length + (taken.Value?.Length ?? 0);
            if (isLast)
            {
                return new ShardPage(MetadataError.None, rows, IsTruncated: false);
            }
        }
    }

    /// <summary>Advances the cursor if the listing omits the item.</summary>
    private static bool TryPassOver(ShardCursor cursor, KeysQuery query, ShardItem item, ref int stepped)
    {
        if (!StateKeys.TryFindSuffix(item.Key.Span, out int suffix))
        {
            throw new CorruptRecordException("A state key of a listing holds no object key.");
        }

        if (IsOlderVersion(query, item.Key.Span, suffix))
        {
            Skip(cursor, query, item.Key.Span, ref stepped);
            return true;
        }

        if (IsHidden(query, item))
        {
            cursor.Advance();
            return true;
        }

        return false;
    }

    /// <summary>Adds the item or its common prefix and advances past it. Returns false if nothing can follow.</summary>
    private static bool TryTake(
        ShardCursor cursor, KeysQuery query, ShardItem item, byte[]? prefix, List<ShardRow> rows)
    {
        if (prefix is not null)
        {
            rows.Add(new ShardRow(StateKeys.Name(query.Table, query.Owner, prefix), null));
            if (StateKeys.Successor(prefix) is not { } successor)
            {
                return false;
            }

            cursor.Seek(StateKeys.Name(query.Table, query.Owner, successor));
            return true;
        }

        var listed = ListingProjection.Of(query)?.Cut(item) ?? item;
        rows.Add(new ShardRow(listed.Key, listed.Value));
        cursor.Advance();
        return true;
    }

    private static byte[]? FindCommonPrefix(KeysQuery query, ReadOnlySpan<byte> key) =>
        !query.Delimiter.IsEmpty
            && StateKeys.TryReadName(key, out byte[] name, out _)
            && CommonPrefix.Length(name, query.PrefixBytes, query.Delimiter.Span) is var length and > 0
            ? name[..length]
            : null;

    private static bool IsOlderVersion(KeysQuery query, ReadOnlySpan<byte> key, int suffix) =>
        query.Table == StateKeys.ObjectTable && !query.WithVersions && key[suffix] != StateKeys.CurrentVersion;

    /// <summary>A key whose current version is a delete marker appears only in version listings.</summary>
    private static bool IsHidden(KeysQuery query, ShardItem item) =>
        query.Table == StateKeys.ObjectTable && !query.WithVersions && VersionCodec.IsDeleteMarker(item.Value.Span);

    private static void Skip(ShardCursor cursor, KeysQuery query, ReadOnlySpan<byte> key, ref int stepped)
    {
        if (++stepped < StepsOverVersions || !StateKeys.TryReadName(key, out byte[] name, out _))
        {
            cursor.Advance();
            return;
        }

        stepped = 0;
        byte[] next = new byte[name.Length + 1];
        name.CopyTo(next);
        cursor.Seek(StateKeys.Name(query.Table, query.Owner, next));
    }
}
