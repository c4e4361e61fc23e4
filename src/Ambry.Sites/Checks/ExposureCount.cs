using Ambry.Metadata.Feed;

namespace Ambry.Sites.Checks;

/// <summary>
/// Sums the changes of this site's clients in one shard's feed after a moving position. It keeps a sum for each page,
/// so a long cut costs one reading of the feed. One caller at a time.
/// </summary>
internal sealed class ExposureCount(ChangeFeed feed, int shard)
{
    /// <summary>Bounds one call to about 90,000 records.</summary>
    private const int PagesMax = 64;

    /// <summary>Smaller sums are joined, so the list does not grow with the length of a cut.</summary>
    private const int SumRecords = 1000;

    private readonly List<(FeedPosition After, FeedPosition End, long Records, Exposure Sum)> _sums = [];

    /// <param name="confirmed">Null counts the whole feed.</param>
    public async ValueTask<Exposure> ReadAsync(FeedPosition? confirmed, CancellationToken token)
    {
        var ends = await feed.ReadAsync(shard, confirmed ?? default, waits: false, token);
        bool isBound = confirmed is null || ends.Fault != CursorFault.None;
        var start = isBound ? ends.Tail : confirmed!.Value;
        _sums.RemoveAll(one => one.End.Sequence <= start.Sequence);
        if (_sums is [var first, ..] && first.After != start)
        {
            if (first.After.Sequence < start.Sequence)
            {
                await RecountFirstAsync(start, token);
            }
            else
            {
                await ClearAsync();
            }
        }

        var position = _sums is [.., var last] ? last.End : start;
        for (int pages = 0; position.Sequence < ends.Head.Sequence && pages < PagesMax; pages++)
        {
            var records = (await feed.ReadAsync(shard, position, waits: false, token)).Records;
            if (records.Count == 0)
            {
                _sums.Clear();
                break;
            }

            Add(position, records);
            position = records[^1].Position;
        }

        isBound |= position.Sequence < ends.Head.Sequence;
        return _sums.Aggregate(new Exposure(0, 0, null, isBound), (sum, one) => sum + one.Sum);
    }

    private static Exposure SumOf(IEnumerable<FeedRecord> records) => records
        .Where(one => one.IsOfVersion && one.Origin.Cause != ChangeCause.Site)
        .Aggregate(
            default(Exposure),
            (sum, one) => sum + new Exposure(1, one.Kind == RecordKind.Added ? one.SizeBytes : 0, one.Time));

    private void Add(FeedPosition after, IReadOnlyList<FeedRecord> records)
    {
        if (_sums is [.., { Records: < SumRecords } open])
        {
            _sums[^1] = (open.After, records[^1].Position, open.Records + records.Count, open.Sum + SumOf(records));
            return;
        }

        _sums.Add((after, records[^1].Position, records.Count, SumOf(records)));
    }

    private ValueTask ClearAsync()
    {
        _sums.Clear();
        return default;
    }

    private async ValueTask RecountFirstAsync(FeedPosition start, CancellationToken token)
    {
        var (end, sum) = (_sums[0].End, default(Exposure));
        for (var position = start; position.Sequence < end.Sequence;)
        {
            var records = (await feed.ReadAsync(shard, position, waits: false, token)).Records;
            sum += SumOf(records.Where(one => one.Position.Sequence <= end.Sequence));
            position = records is [.., var last] ? last.Position : end;
        }

        _sums[0] = (start, end, _sums[0].Records, sum);
    }
}
