using Ambry.Metadata.Codec;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Search;

/// <summary>
/// Runs one step of a search in a shard. The first row of the page is the summary, and the others are the candidates;
/// see docs/formats.md, "Metadata: requests between nodes". Used once.
/// </summary>
internal sealed class ShardSearch(SearchQuery query)
{
    /// <summary>With <see cref="RowBytes"/> and one more scan, a page stays within the size of an answer.</summary>
    public const int RowsMax = 8192;

    /// <summary>A longer row counts as several.</summary>
    private const int RowBytes = 320;

    /// <summary>A look-up that misses the cache waits for one such scan, which reads about ten leaves.</summary>
    private const int ScanRows = 1024;

    private readonly SearchStep _step = query.Step;
    private readonly int _folderBytes = query.Step.FolderBytes;
    private readonly bool _readsDetails = query.Step.Filter.ReadsDetails;
    private readonly SearchTally _matches = new(query.Step.Order, query.Step.Limit);
    private readonly List<ShardRow> _rows = [default];

    // The key of the latest object.
    private readonly byte[] _key = new byte[ObjectKey.MaxBytes];
    private int _keyLength;
    private long _examined;

    /// <summary>Adds the matches of a page to a tally.</summary>
    public static (long Examined, byte[] Last) ReadSummary(ShardPage page, SearchTally matches)
    {
        var reader = new RecordReader(page.FirstValue.GetValueOrDefault().Span);
        var range = (reader.NumberUpTo(long.MaxValue), reader.Bytes(ObjectKey.MaxBytes).ToArray());
        matches.AddTotals(reader.NumberUpTo(long.MaxValue), reader.NumberUpTo(long.MaxValue));
        for (int left = reader.Count(RowsMax); left > 0; left--)
        {
            matches.Offer(reader.Bytes(ObjectKey.MaxBytes), reader.NumberUpTo(long.MaxValue), reader.Time());
        }

        return reader.AtEnd ? range : throw StoredValues.Corrupt("summary of a search");
    }

    public async ValueTask<ShardPage> RunAsync(IShardState state, CancellationToken token)
    {
        // The projection passes over runs of delete markers, but drops the tags of large versions.
        var projection = _readsDetails ? null : ListingProjection.Objects;
        var (after, to) = (_step.After, End());
        for (int left = query.Rows; Start(after.Span) is var from && from.AsSpan().SequenceCompareTo(to) < 0;)
        {
            if (left <= 0)
            {
                return Finish() with { IsTruncated = true, Next = after };
            }

            var scan = new PageScan(from, to, Math.Min(left, ScanRows), projection, BypassesCache: true);
            var page = await state.ScanPageAsync(scan, token);
            left -= ExamineAll(page.Items);
            if (!page.IsTruncated)
            {
                break;
            }

            // The current version is a key's first row, so the next scan skips its older ones.
            after = KeyOf(page.Items[^1].Key);
        }

        return Finish();
    }

    private static byte[] KeyOf(ReadOnlyMemory<byte> stateKey) =>
        StateKeys.TryReadName(stateKey.Span, out byte[] key, out _) ? key : throw StoredValues.Corrupt("object key");

    private byte[] Start(ReadOnlySpan<byte> after) => after.IsEmpty || after.SequenceCompareTo(_step.Prefix.Span) < 0
        ? PlaceOf(_step.Prefix.Span)
        : PlaceOf([.. after, 0]);

    private byte[] End() => !query.Through.IsEmpty ? PlaceOf([.. query.Through.Span, 0])
        : StateKeys.Successor(_step.Prefix.Span) is { } behind ? PlaceOf(behind)
        : StateKeys.Successor(StateKeys.BucketPrefix(StateKeys.ObjectTable, query.Owner))!;

    private byte[] PlaceOf(ReadOnlySpan<byte> key) => StateKeys.Name(StateKeys.ObjectTable, query.Owner, key);

    /// <summary>Returns the rows that the items count as.</summary>
    private int ExamineAll(IReadOnlyList<ShardItem> items)
    {
        int bytes = 0;
        for (int i = 0; i < items.Count; i++)
        {
            var item = items[i];
            var stateKey = item.Key.Span;
            bytes += stateKey.Length + item.Value.Length;
            if (!StateKeys.TryFindSuffix(stateKey, out int suffix))
            {
                throw StoredValues.Corrupt("object key");
            }

            if (stateKey[suffix] == StateKeys.CurrentVersion && !VersionCodec.IsDeleteMarker(item.Value.Span))
            {
                _examined++;
                _keyLength = StateKeys.NameLength(stateKey, suffix);
                StateKeys.CopyName(stateKey, _key.AsSpan(0, _keyLength));
                Examine(_key.AsSpan(0, _keyLength), item.Value);
            }
        }

        return Math.Max(items.Count, bytes / RowBytes);
    }

    private void Examine(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        var filter = _step.Filter;
        if (!filter.MatchesName(key[_folderBytes..]))
        {
            return;
        }

        var listed = new ListItem(default, stored).ReadFields();
        if (!filter.MatchesListed(listed.SizeBytes, listed.LastModified))
        {
            return;
        }

        var version = _readsDetails && !_step.Defers ? StoredValues.Version(stored) : null;
        if (_step.Defers || (version?.Fields.Find(VersionFields.Encryption) is not null && filter.ReadsHeaders))
        {
            _rows.Add(new ShardRow(key.ToArray(), VersionCodec.ForListing(stored, withVersion: true)));
        }
        else if (version is null || filter.MatchesDetails(version))
        {
            _matches.Add(key, listed.SizeBytes, listed.LastModified);
        }
    }

    private ShardPage Finish()
    {
        var writer = new RecordWriter();
        writer.Number(_examined);
        writer.Bytes(_key.AsSpan(0, _keyLength), ObjectKey.MaxBytes);
        writer.Number(_matches.Count);
        writer.Number(_matches.SizeBytes);
        writer.Count(_matches.KeptCount, RowsMax);
        foreach (var hit in _matches.Kept)
        {
            writer.Bytes(hit.Key, ObjectKey.MaxBytes);
            writer.Number(hit.SizeBytes);
            writer.Time(hit.LastModified);
        }

        _rows[0] = new ShardRow(default, writer.Finish());
        return new ShardPage(MetadataError.None, _rows, IsTruncated: false);
    }
}
