using System.Buffers;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// A shard's data file with atomic multi-page commits. Written pages are staged in the double-write journal, one slot
/// per page even if rewritten. They are readable at once and reach the data file only through
/// <see cref="CommitAsync"/>. After a crash, <see cref="OpenAsync"/> recovers the last completed commit. Owned by the
/// engine thread; while a commit runs elsewhere, only reads are allowed.
/// </summary>
internal sealed class PageFile : IDisposable
{
    public const int PageBytes = DoubleWriteFormat.PageBytes;

    /// <summary>New slots are buffered up to 1 MiB, because LiteDB writes single pages.</summary>
    private const int TailPages = 128;

    private const int JournalStepBytes = 1 << 20;

    private readonly IDiskFile _data;
    private readonly IDiskFile _journal;
    private readonly long _journalReserveMax;
    private readonly Dictionary<long, int> _slotOfPage = [];
    private readonly List<JournalSlot> _slots = [];
    private byte[]? _tail;
    private int _tailStart;
    private long _committedPages;
    private long _pages;
    private volatile Phase _phase;

    // The last commit's pages, while the data file has no room for them: read from the journal until the next write.
    private Dictionary<long, int> _unapplied = [];
    private List<JournalSlot> _unappliedSlots;

    private PageFile(IDiskFile data, IDiskFile journal, long journalReserveMax, List<JournalSlot> unapplied)
    {
        _data = data;
        _journal = journal;
        _journalReserveMax = journalReserveMax;
        _unappliedSlots = unapplied;
        _committedPages = data.LengthBytes / PageBytes;
        for (var slot = 0; slot < unapplied.Count; slot++)
        {
            _unapplied[unapplied[slot].Page] = slot;
            _committedPages = Math.Max(_committedPages, unapplied[slot].Page + 1);
        }

        _pages = _committedPages;
    }

    /// <summary>The progress of a commit, which determines how to recover from its failure.</summary>
    private enum Phase
    {
        /// <summary>Nothing durable has changed: the staged pages may be discarded.</summary>
        Staging,

        /// <summary>The journal may or may not be committed. Only reopening can determine which.</summary>
        Sealing,

        /// <summary>The journal is committed and must be applied to the data file, with retries if necessary.</summary>
        Sealed,
    }

    public bool IsStaging => _phase == Phase.Staging;

    public bool IsSealed => _phase == Phase.Sealed;

    /// <summary>
    /// After a commit that found the disk full: discard and stage again, or commit again when sealed.
    /// </summary>
    public bool MayCommitAgain => _phase != Phase.Sealing;

    public long LengthBytes => _pages * PageBytes;

    private bool IsReadOnly { get; init; }

    /// <summary>The size of the next commit.</summary>
    public long StagedBytes => (long)_slots.Count * PageBytes;

    /// <summary>
    /// Applies a complete journal left by a crash and discards an incomplete one. If the disk is too full to apply it,
    /// as when overwrites need space, all pages stay readable and the first write retries.
    /// </summary>
    /// <exception cref="CorruptRecordException">The journal was sealed and has been damaged since.</exception>
    public static async ValueTask<PageFile> OpenAsync(
        IDiskFile data, IDiskFile journal, long journalPreallocateBytes, CancellationToken token)
    {
        // Best effort: the flush that needs the space reserves it again.
        _ = TryReserve(journal, JournalBytesFor(data.LengthBytes, journalPreallocateBytes));
        if (data.LengthBytes > 0)
        {
            // A copy of the folder may share its blocks with the original: overwriting them would take room later.
            _ = TryReserve(data, data.LengthBytes);
        }

        var slots = await DoubleWriteFormat.ReadSealedAsync(journal, token).ConfigureAwait(false);
        var stamp = await CommitStamp.ReadAsync(data, token).ConfigureAwait(false);
        await stamp.RequireOneMomentAsync(journal, slots, token).ConfigureAwait(false);
        if (slots is null)
        {
            return new PageFile(data, journal, journalPreallocateBytes, []);
        }

        try
        {
            await ApplyAsync(data, journal, slots, token).ConfigureAwait(false);
            return new PageFile(data, journal, journalPreallocateBytes, []);
        }
        catch (DiskFullException full) when (!full.IsOfSync)
        {
            return new PageFile(data, journal, journalPreallocateBytes, slots);
        }
    }

    /// <summary>Opens copied files to read them. Ignores a journal that is torn or of another moment.</summary>
    /// <param name="journal">Null if the copy lacks it.</param>
    /// <returns>The pages, and whether they are those of one commit; null if the file has no stamps.</returns>
    public static async ValueTask<(PageFile Pages, bool? IsWhole)> OpenToReadAsync(
        IDiskFile data, IDiskFile? journal, CancellationToken token)
    {
        var stamp = await CommitStamp.ReadAsync(data, token).ConfigureAwait(false);
        bool? isWhole = stamp.HasTrailer ? stamp.IsWhole : null;
        try
        {
            if (journal is not null
                && await DoubleWriteFormat.ReadSealedAsync(journal, token).ConfigureAwait(false) is { } slots
                && await CommitStamp.FindAsync(journal, slots, token).ConfigureAwait(false) is var commit
                && (commit is null || stamp.Admits(commit.Value)))
            {
                return (new(data, journal, 0, slots) { IsReadOnly = true }, stamp.Trailer <= commit ? true : null);
            }
        }
        catch (CorruptRecordException)
        {
            isWhole ??= false;
        }

        return (new(data, journal ?? data, 0, []) { IsReadOnly = true }, isWhole);
    }

    /// <summary>Gives the staged commit its <see cref="CommitStamp"/>. Call it after the last write.</summary>
    public void Stamp()
    {
        var last = BlockingIo.Wait(CommitStamp.ReadAsync(_data, CancellationToken.None));

        // A full disk must not stop the flushes of a file that has no trailer yet.
        if (_slots.Count > 0 && (last.HasTrailer || TryReserve(_data, LengthBytes + CommitStamp.Bytes)))
        {
            byte[] page = new byte[PageBytes];
            Read(0, page);
            CommitStamp.Encode((last.Head ?? 0) + 1).CopyTo(page, CommitStamp.HeadOffset);
            Write(0, page);
        }
    }

    /// <summary>Reads one page, staged or committed.</summary>
    /// <exception cref="CorruptRecordException">The data file is shorter than it was committed.</exception>
    public void Read(long page, Memory<byte> destination)
    {
        var source = _data;
        var offset = page * PageBytes;
        if (_slotOfPage.TryGetValue(page, out var slot))
        {
            if (slot >= _tailStart)
            {
                TailPage(slot).CopyTo(destination);
                return;
            }

            source = _journal;
            offset = DoubleWriteFormat.SlotOffset(slot);
        }
        else if (_unapplied.TryGetValue(page, out var unapplied))
        {
            source = _journal;
            offset = DoubleWriteFormat.SlotOffset(unapplied);
        }

        var read = BlockingIo.Wait(source.ReadAsync(offset, destination[..PageBytes], CancellationToken.None));
        if (read < PageBytes)
        {
            throw new CorruptRecordException($"Page {page} has {read} of {PageBytes} bytes.");
        }
    }

    /// <summary>
    /// Reads one page, and returns false on any fault. Any thread may call it without <paramref name="mayBlock"/>. It
    /// then gets the page of the last finished commit, of a later one or a mix of them, if the kernel has it cached.
    /// </summary>
    public bool TryRead(long page, Memory<byte> destination, bool mayBlock)
    {
        try
        {
            if (mayBlock)
            {
                Read(page, destination);
                return true;
            }

            return Volatile.Read(ref _unappliedSlots).Count == 0
                && _data.TryReadCached(page * PageBytes, destination[..PageBytes], out int count)
                && count == PageBytes;
        }
        catch (Exception fault) when (fault is IOException or CorruptRecordException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Stages one page.</summary>
    public void Write(long page, ReadOnlySpan<byte> content)
    {
        Invariant.Check(content.Length == PageBytes);
        if (IsReadOnly)
        {
            throw new CorruptRecordException("LiteDB wants to repair the file.");
        }

        if (_unappliedSlots.Count > 0)
        {
            // The new pages need the journal's slots.
            BlockingIo.Wait(new ValueTask(ApplyAsync(_data, _journal, _unappliedSlots, CancellationToken.None)));
            (_unapplied, _unappliedSlots) = ([], []);
        }

        var checksum = DoubleWriteFormat.ChecksumOf(page, content);
        if (_slotOfPage.TryGetValue(page, out var slot))
        {
            _slots[slot] = new JournalSlot(page, checksum);
            if (slot < _tailStart)
            {
                WriteJournal(DoubleWriteFormat.SlotOffset(slot), content.ToArray());
                return;
            }
        }
        else
        {
            slot = AddSlot(page, checksum);
        }

        content.CopyTo(TailPage(slot).Span);
    }

    /// <summary>Discards the staged pages.</summary>
    public void Discard()
    {
        _slotOfPage.Clear();
        _slots.Clear();
        _tailStart = 0;
        _pages = _committedPages;
        if (_tail is not null)
        {
            ArrayPool<byte>.Shared.Return(_tail);
            _tail = null;
        }
    }

    /// <summary>
    /// Overwrites the pages of earlier commits that the journal still has. Only while nothing is staged.
    /// </summary>
    public void EraseRemains()
    {
        Invariant.Check(IsStaging && _slots.Count == 0);
        if (_unappliedSlots.Count > 0)
        {
            // These pages are live: the data file has no room for them yet.
            return;
        }

        byte[] zeros = new byte[TailPages * PageBytes];
        for (long offset = 0; offset < _journal.LengthBytes; offset += zeros.Length)
        {
            int count = (int)Math.Min(zeros.Length, _journal.LengthBytes - offset);
            WriteJournal(offset, zeros.AsMemory(0, count));
        }

        BlockingIo.Wait(_journal.SyncAsync(CancellationToken.None));
    }

    /// <summary>
    /// Makes the staged pages durable atomically, with four syncs: the slots, before the header that covers them; the
    /// header, before the data file is touched; the data file, before the header is erased; the erased header, before
    /// slots are reused. A header therefore implies a complete journal, and a mismatch is corruption. Call
    /// <see cref="FinishCommit"/> afterwards on the owning thread.
    /// </summary>
    /// <exception cref="DiskFullException">See <see cref="MayCommitAgain"/>.</exception>
    public async Task CommitAsync(CancellationToken token)
    {
        if (_slots.Count == 0)
        {
            return;
        }

        if (_phase != Phase.Sealed)
        {
            var header = await ReserveAsync(token).ConfigureAwait(false);
            _phase = Phase.Sealing;
            await DoubleWriteFormat.SealAsync(_journal, header, token).ConfigureAwait(false);
            _phase = Phase.Sealed;
        }

        await CopyInPlaceAsync(_data, _journal, _slots, token).ConfigureAwait(false);
        await _data.SyncAsync(token).ConfigureAwait(false);
        await DoubleWriteFormat.EraseHeaderAsync(_journal, token).ConfigureAwait(false);
        _phase = Phase.Staging;
    }

    public void FinishCommit()
    {
        _committedPages = _pages;
        Discard();
    }

    public void Dispose()
    {
        Discard();
        _data.Dispose();
        _journal.Dispose();
    }

    private static async Task ApplyAsync(
        IDiskFile data, IDiskFile journal, List<JournalSlot> slots, CancellationToken token)
    {
        // After a failed sync and a process restart, the journal may exist only in the page cache.
        await DoubleWriteFormat.RewriteAsync(journal, slots, token).ConfigureAwait(false);
        await CopyInPlaceAsync(data, journal, slots, token).ConfigureAwait(false);
        await data.SyncAsync(token).ConfigureAwait(false);
        await DoubleWriteFormat.EraseHeaderAsync(journal, token).ConfigureAwait(false);
    }

    /// <summary>
    /// Room for every page of the data file, and for their table. A commit of more pages needs free space anyway.
    /// </summary>
    private static long JournalBytesFor(long dataBytes, long bytesMax) =>
        Math.Min(bytesMax, (dataBytes + (3 * JournalStepBytes / 2)) / JournalStepBytes * JournalStepBytes);

    private static bool TryReserve(IDiskFile file, long bytes)
    {
        try
        {
            file.Preallocate(bytes);
            return true;
        }
        catch (DiskFullException)
        {
            return false;
        }
    }

    /// <summary>Allocates all space before the commit point, so that later writes need none.</summary>
    private async ValueTask<byte[]> ReserveAsync(CancellationToken token)
    {
        if (_pages > _committedPages)
        {
            _data.Preallocate(LengthBytes + CommitStamp.Bytes);
            long journalBytes = JournalBytesFor(LengthBytes, _journalReserveMax);
            if (journalBytes > JournalBytesFor(_committedPages * PageBytes, _journalReserveMax))
            {
                _ = TryReserve(_journal, journalBytes);
            }
        }

        var tail = _tail.AsMemory(0, (_slots.Count - _tailStart) * PageBytes);
        await _journal.WriteAsync(DoubleWriteFormat.SlotOffset(_tailStart), [tail], token).ConfigureAwait(false);
        return await DoubleWriteFormat.WriteTableAsync(_journal, _slots, token).ConfigureAwait(false);
    }

    private static async ValueTask CopyInPlaceAsync(
        IDiskFile data, IDiskFile journal, List<JournalSlot> slots, CancellationToken token)
    {
        // The trailer changes first, and the page with the head last.
        long? commit = await CommitStamp.FindAsync(journal, slots, token).ConfigureAwait(false);
        if (commit is { } number)
        {
            await CommitStamp.WriteTrailerAsync(data, number, slots.Max(slot => slot.Page) + 1, token)
                .ConfigureAwait(false);
        }

        var order = Enumerable.Range(0, slots.Count)
            .OrderBy(slot => (commit is not null && slots[slot].Page == 0, slots[slot].Page)).ToArray();
        using var owner = MemoryPool<byte>.Shared.Rent(TailPages * PageBytes);
        var buffer = owner.Memory;
        for (var done = 0; done < order.Length;)
        {
            var run = RunLength(slots, order, done);
            for (var i = 0; i < run; i++)
            {
                var page = buffer.Slice(i * PageBytes, PageBytes);
                await DoubleWriteFormat.ReadSlotAsync(journal, order[done + i], slots[order[done + i]], page, token)
                    .ConfigureAwait(false);
            }

            var offset = slots[order[done]].Page * PageBytes;
            await data.WriteAsync(offset, [buffer[..(run * PageBytes)]], token).ConfigureAwait(false);
            done += run;
        }
    }

    /// <summary>The number of pages from this one on that are contiguous in the data file.</summary>
    private static int RunLength(List<JournalSlot> slots, int[] order, int start)
    {
        var length = 1;
        while (length < TailPages && start + length < order.Length
            && slots[order[start + length]].Page == slots[order[start]].Page + length)
        {
            length++;
        }

        return length;
    }

    private int AddSlot(long page, uint checksum)
    {
        _tail ??= ArrayPool<byte>.Shared.Rent(TailPages * PageBytes);
        if (_slots.Count - _tailStart == TailPages)
        {
            WriteJournal(DoubleWriteFormat.SlotOffset(_tailStart), _tail.AsMemory(0, TailPages * PageBytes));
            _tailStart = _slots.Count;
        }

        var slot = _slots.Count;
        _slots.Add(new JournalSlot(page, checksum));
        _slotOfPage.Add(page, slot);
        _pages = Math.Max(_pages, page + 1);
        return slot;
    }

    private void WriteJournal(long offset, ReadOnlyMemory<byte> content) =>
        BlockingIo.Wait(_journal.WriteAsync(offset, [content], CancellationToken.None));

    private Memory<byte> TailPage(int slot) => _tail.AsMemory((slot - _tailStart) * PageBytes, PageBytes);
}
