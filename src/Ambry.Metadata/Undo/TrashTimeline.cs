using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Undo;

/// <summary>
/// Reads a bucket's rows by time, newest first. Shards scan only forwards, so it searches for spans of time that one
/// scan holds. A method throws <see cref="IOException"/> if a shard is unavailable. Thread safe.
/// </summary>
public sealed class TrashTimeline
{
    /// <summary>The rows that a page aims at. The last span adds at most a scan, or a millisecond's removals.</summary>
    public const int PageRows = 2000;

    private const int ScanRows = 1024;

    /// <summary>Bounds a page whose prefix rejects most entries.</summary>
    private const int ExaminedMax = 20 * PageRows;

    /// <summary>Finding one millisecond within a century takes about 60 spans.</summary>
    private const int SpansMax = 200;

    /// <summary>A peer takes 128 small requests at once.</summary>
    private const int InFlight = 96;

    private readonly ShardSet _shards;
    private readonly TimeProvider _time;

    internal TrashTimeline(ShardSet shards, TimeProvider time) => (_shards, _time) = (shards, time);

    /// <summary>Returns all rows of a prefix from a span that ends at a time, inclusively.</summary>
    /// <param name="until">Null also covers rows that a wrong clock has dated in the future.</param>
    public async Task<TimelinePage> ReadAsync(
        BucketRecord bucket, ReadOnlyMemory<byte> prefix, DateTimeOffset? until, CancellationToken token)
    {
        var tallies = await Task.WhenAll(_shards.ShardsOf(bucket).Select(async shard =>
            (Shard: shard, Tally: TrashCodec.Tally(await GetAsync(shard, TrashKeys.Tally(bucket.Id), token)))));
        var used = Array.FindAll(tallies, one => one.Tally.Rows > 0);
        if (used.Length == 0)
        {
            return new([], NextUntil: null);
        }

        var search = new SpanSearch(
            used.Min(one => one.Tally.Oldest).ToUnixTimeMilliseconds(),
            Math.Min((until ?? DateTimeOffset.MaxValue).ToUnixTimeMilliseconds() + 1, SpanSearch.Last),
            _time.GetUtcNow().ToUnixTimeMilliseconds());
        (List<(IShard Shard, byte[] Key)> found, int examined) = ([], 0);
        var (limit, spans) = (Math.Max(64, ScanRows / used.Length), 0);
        while (!search.IsDone && found.Count < PageRows && examined < ExaminedMax && spans++ < SpansMax)
        {
            var scans = await Task.WhenAll(used.Select(one => ScanAsync(one.Shard, bucket.Id, search, limit, token)));
            if (scans.Max(scan => scan.StoppedAt) is { } crowded)
            {
                search.Narrow(crowded);
                continue;
            }

            found.AddRange(
                from scan in scans
                from item in scan.Entries
                let key = TrashCodec.Entry(item.Value!.Value).Key
                where key.Span.StartsWith(prefix.Span)
                select (scan.Shard, TrashKeys.Row(bucket.Id, key, TrashKeys.IdOfOrder(item.Key.Span))));
            examined += scans.Sum(scan => scan.Entries.Count);
            search.Advance(scans.Max(scan => scan.Entries.Count), limit);
        }

        var next = DateTimeOffset.FromUnixTimeMilliseconds(search.End - 1);
        return new(await ReadRowsAsync(found, token), search.IsDone ? null : next);
    }

    /// <summary>Returns the number of the shard that has a key's rows.</summary>
    public int ShardOf(BucketRecord bucket, ObjectKey key) => _shards.ShardOf(bucket, key).Number;

    /// <summary>Returns the key of a row; null if the row is gone.</summary>
    public async Task<ObjectKey?> FindKeyAsync(
        BucketRecord bucket, int shard, DateTimeOffset removedAt, ulong id, CancellationToken token) =>
        _shards.ShardsOf(bucket).FirstOrDefault(one => one.Number == shard) is { } holder
        && await GetAsync(holder, TrashKeys.Order(bucket.Id, removedAt, id), token) is { } entry
            ? TrashCodec.Entry(entry).Key
            : default(ObjectKey?);

    private static async Task<ReadOnlyMemory<byte>?> GetAsync(IShard shard, byte[] key, CancellationToken token) =>
        (await ShardSet.RequireAsync(shard, new GetQuery(null, key), token)).FirstValue;

    /// <summary>Stops at the limit, unless the span is one millisecond, which cannot be divided.</summary>
    private static async Task<(IShard Shard, List<ShardRow> Entries, long? StoppedAt)> ScanAsync(
        IShard shard, BucketId bucket, SpanSearch span, int limit, CancellationToken token)
    {
        List<ShardRow> entries = [];
        byte[] from = TrashKeys.Order(bucket, DateTimeOffset.FromUnixTimeMilliseconds(span.Start), 0);
        byte[] to = TrashKeys.Order(bucket, DateTimeOffset.FromUnixTimeMilliseconds(span.End), 0);
        while (true)
        {
            var page = await ShardSet.RequireAsync(shard, new ScanQuery(null, from, to, limit), token);
            entries.AddRange(page.Rows);
            if (!page.IsTruncated || span.End - span.Start > 1)
            {
                var last = page.IsTruncated ? TrashKeys.TimeOfOrder(entries[^1].Key.Span) : default(DateTimeOffset?);
                return (shard, entries, last?.ToUnixTimeMilliseconds());
            }

            from = [.. entries[^1].Key.Span, 0];
        }
    }

    /// <summary>Leaves out the rows that were released since their entries were read.</summary>
    private static async Task<List<TrashRow>> ReadRowsAsync(
        List<(IShard Shard, byte[] Key)> places, CancellationToken token)
    {
        List<TrashRow> rows = [];
        foreach (var some in places.Chunk(InFlight))
        {
            var read = await Task.WhenAll(some.Select(async one =>
                await GetAsync(one.Shard, one.Key, token) is { } stored ? TrashCodec.Row(one.Key, stored) : null));
            rows.AddRange(read.OfType<TrashRow>());
        }

        return rows;
    }

    /// <summary>Chooses spans of milliseconds backwards. They grow while they are sparse, and halve when not.</summary>
    private sealed class SpanSearch(long oldest, long end, long now)
    {
        public static readonly long Last = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

        private long _width = 1000;

        /// <summary>A span that begins at this time or just before has too many entries.</summary>
        private long? _crowded;

        /// <summary>Exclusive. All later entries are read.</summary>
        public long End { get; private set; } = end;

        public long Start => _crowded is not { } crowded ? Math.Max(oldest, Math.Min(End, now) - _width)
            : crowded < now && now < End ? now
            : (crowded + End) / 2;

        public bool IsDone => End <= oldest;

        public void Narrow(long stoppedAt) => _crowded = stoppedAt;

        public void Advance(int entries, int limit)
        {
            (End, _width) = (Start, Math.Min(End - Start, _crowded is null ? _width : long.MaxValue));
            _width *= entries == 0 ? 8 : entries < limit / 2 ? 2 : 1;
            _crowded = _crowded < End ? _crowded : null;
        }
    }
}

/// <param name="Rows">In no order.</param>
/// <param name="NextUntil">The end of the next page; null if no older row exists.</param>
public sealed record TimelinePage(IReadOnlyList<TrashRow> Rows, DateTimeOffset? NextUntil);
