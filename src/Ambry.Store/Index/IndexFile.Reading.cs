using System.Buffers;
using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Store.Index;

/// <content>Look-ups and scans. The caller holds the file.</content>
internal sealed partial class IndexFile
{
    // Pages per disk request in a sequential read.
    private const int PagesPerRead = 32;
    private const int LsnOffset = 40;

    /// <summary>Returns the newest entry of an id, optionally of one kind, or null.</summary>
    /// <exception cref="IndexDamageException">A page is damaged.</exception>
    public async ValueTask<IndexEntry?> FindAsync(IndexKey key, StoreRecordKind? kind, CancellationToken token)
    {
        byte[] page = ArrayPool<byte>.Shared.Rent(IndexPage.Bytes);
        try
        {
            // The entries of one id may begin in the page before; the newest is at their end.
            for (int number = LastPageFor(key); number >= 0; number--)
            {
                await ReadPagesAsync(number, page.AsMemory(0, IndexPage.Bytes), token);
                int at = key.LastAtOrBelow(page, IndexEntry.EncodedLength, EntriesIn(number));
                for (; at >= 0 && IsOf(page, at, key); at--)
                {
                    IndexEntry entry = Decode(page, at);
                    if (kind is null || entry.Kind == kind)
                    {
                        return entry;
                    }
                }

                if (at >= 0)
                {
                    return null;
                }
            }

            return null;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(page);
        }
    }

    /// <summary>Adds all entries of an id, newest first.</summary>
    /// <exception cref="IndexDamageException">A page is damaged.</exception>
    public async ValueTask FindAllAsync(IndexKey key, List<IndexEntry> target, CancellationToken token)
    {
        byte[] page = ArrayPool<byte>.Shared.Rent(IndexPage.Bytes);
        try
        {
            int at = -1;
            for (int number = LastPageFor(key); number >= 0 && at < 0; number--)
            {
                await ReadPagesAsync(number, page.AsMemory(0, IndexPage.Bytes), token);
                at = key.LastAtOrBelow(page, IndexEntry.EncodedLength, EntriesIn(number));
                for (; at >= 0 && IsOf(page, at, key); at--)
                {
                    target.Add(Decode(page, at));
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(page);
        }
    }

    /// <summary>All entries above an LSN, in LSN order. Reads the whole file.</summary>
    /// <exception cref="IndexDamageException">A page is damaged.</exception>
    public async ValueTask<IndexEntry[]> ReadSinceAsync(long lsn, CancellationToken token)
    {
        var all = new List<IndexEntry>((int)Math.Clamp(LastLsn - lsn, 0, Count));
        await ReadAsync(new FirstEntries(lsn, long.MaxValue, Count, all), token);
        return [.. all];
    }

    /// <summary>
    /// Adds the first entries above an LSN, in LSN order: all, or between once and twice the wanted number. Reads the
    /// whole file, but holds only that many.
    /// </summary>
    /// <exception cref="IndexDamageException">A page is damaged. The caller must discard the added entries.</exception>
    public async ValueTask CollectSinceAsync(long lsn, int wanted, List<IndexEntry> target, CancellationToken token)
    {
        // Even if all gaps of the file lie among the wanted entries, these end here.
        long gaps = LastLsn - FirstLsn + 1 - Count;
        long lastLsn = Math.Max(lsn, FirstLsn - 1) + wanted + gaps;
        int before = target.Count;
        await ReadAsync(new FirstEntries(lsn, lastLsn < LastLsn ? lastLsn : long.MaxValue, wanted, target), token);
        if (lastLsn < LastLsn && target.Count - before < wanted)
        {
            throw Damage("it lacks entries that its header counts");
        }
    }

    /// <summary>Rereads and verifies every byte.</summary>
    /// <exception cref="IndexDamageException">The file is damaged.</exception>
    public async ValueTask VerifyAsync(CancellationToken token)
    {
        byte[] summary = ArrayPool<byte>.Shared.Rent(_header.SummaryBytes);
        try
        {
            if (await TryReadHeaderAsync(_file, token) != _header
                || !await TryReadSummaryAsync(_file, _header, summary.AsMemory(0, _header.SummaryBytes), token))
            {
                throw Damage("its header, filter or fences are damaged");
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(summary);
        }

        IndexEntry[] all = await ReadSinceAsync(0, token);
        if (IndexCounts.Of(all) != _header.Counts)
        {
            throw Damage("its header counts other entries than it holds");
        }
    }

    /// <exception cref="IndexDamageException">The file is not the one that the summary describes.</exception>
    public async ValueTask CheckAsync(CancellationToken token)
    {
        if (await TryReadHeaderAsync(_file, token) != _header)
        {
            throw Damage("its header is not the one in the summary");
        }

        _isChecked = true;
    }

    /// <summary>Reads the filter from this file into memory.</summary>
    /// <exception cref="IndexDamageException">The file is damaged.</exception>
    public async ValueTask LoadFilterAsync(CancellationToken token)
    {
        await CheckAsync(token);
        _place = (await TryReadOutlineAsync(_file, _header, token))?.Place ?? throw Damage("its filter is damaged");
    }

    private static bool IsOf(ReadOnlySpan<byte> page, int at, in IndexKey key) =>
        key.CompareTo(page[(at * IndexEntry.EncodedLength)..]) == 0;

    private IndexEntry Decode(ReadOnlySpan<byte> page, int at) =>
        IndexEntry.TryRead(page[(at * IndexEntry.EncodedLength)..], out IndexEntry entry)
            && entry.Position.Segment == Range.LogSegment && entry.Lsn >= FirstLsn && entry.Lsn <= LastLsn
            ? entry
            : throw Damage("an entry is malformed under a valid checksum");

    private void DecodeInto(FirstEntries entries, int firstPage, ReadOnlySpan<byte> bytes)
    {
        for (int page = firstPage; !bytes.IsEmpty; page++, bytes = bytes[IndexPage.Bytes..])
        {
            for (int i = 0; i < EntriesIn(page); i++)
            {
                int at = (i * IndexEntry.EncodedLength) + LsnOffset;
                if (entries.Wants(BinaryPrimitives.ReadInt64LittleEndian(bytes[at..])))
                {
                    entries.Add(Decode(bytes, i));
                }
            }
        }
    }

    private async ValueTask ReadAsync(FirstEntries entries, CancellationToken token)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(PagesPerRead * IndexPage.Bytes);
        try
        {
            for (int first = 0; first < _header.Pages; first += PagesPerRead)
            {
                int pages = Math.Min(PagesPerRead, _header.Pages - first);
                Memory<byte> bytes = buffer.AsMemory(0, pages * IndexPage.Bytes);
                await ReadPagesAsync(first, bytes, token);
                DecodeInto(entries, first, bytes.Span);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        ReadOnlySpan<IndexEntry> sorted = entries.Sort();
        for (int i = 1; i < sorted.Length; i++)
        {
            if (sorted[i].Lsn == sorted[i - 1].Lsn)
            {
                throw Damage($"LSN {sorted[i].Lsn} comes twice");
            }
        }
    }

    /// <summary>The last page that begins at or below an id; -1 when all begin above.</summary>
    private int LastPageFor(in IndexKey key) =>
        key.LastAtOrBelow(_fences, BlobId.EncodedLength, _header.Pages);

    private int EntriesIn(int page) => Math.Min(IndexPage.EntriesPerPage, Count - (page * IndexPage.EntriesPerPage));

    private async ValueTask ReadPagesAsync(int first, Memory<byte> destination, CancellationToken token)
    {
        if (!_isChecked)
        {
            await CheckAsync(token);
        }

        int read = await TryReadAsync(_file, IndexPage.Bytes * (1L + first), destination, token);
        for (int at = 0; at < destination.Length; at += IndexPage.Bytes)
        {
            if (at + IndexPage.Bytes > read || !IndexPage.IsIntact(destination.Span.Slice(at, IndexPage.Bytes)))
            {
                throw Damage($"page {1 + first + (at / IndexPage.Bytes)} fails its checksum");
            }
        }
    }

    private IndexDamageException Damage(string what) => new($"Index file {Name}: {what}.");
}
