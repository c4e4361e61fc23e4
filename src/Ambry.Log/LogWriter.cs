using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// Writes the log's tail: assigns LSNs and positions, gathers records, writes and syncs. Owned by the append loop; not
/// thread safe. Unusable after any exception except a full disk.
/// </summary>
internal sealed class LogWriter(
    IDisk disk, string folder, AppendLogOptions options, LogSegmentSet segments, RecoveredLog recovered)
{
    /// <summary>Records per gathered write. At up to six buffers each, they take only a few system calls.</summary>
    public const int MaxBatchRecords = 1024;

    /// <summary>
    /// After a large commit, zeros begin with this small commit in a row. A delete between large records would
    /// otherwise write zeros that the next record replaces at once.
    /// </summary>
    public const int CommitsBeforeZeros = 8;

    private static readonly byte[] Zeros = new byte[64 * 1024];

    private readonly List<ReadOnlyMemory<byte>> _pieces = [];
    private readonly byte[] _headers = new byte[MaxBatchRecords * RecordCodec.HeaderBytes];
    private LogSegment _tail = recovered.Tail;
    private long _sealedBytes = segments.SealedBytes;
    private long _writtenTo = recovered.TailOffset;
    private long _offset = recovered.TailOffset;
    private long _zeroedTo;
    private int _commitsWithoutZeros;

    // The end of possible fragments of records that a full disk refused. The next write overwrites them.
    private long _refusedTo;
    private LogTailRepair? _repair = recovered.Repair;
    private int _gathered;
    private long _syncedLsn = recovered.SyncedLsn;
    private bool _dirty;

    public long LastLsn { get; private set; } = recovered.LastLsn;

    /// <summary>The newest record known to be on disk.</summary>
    public long SyncedLsn => _syncedLsn;

    /// <summary>Bytes of the tail segment in use.</summary>
    public long TailBytes => _offset;

    /// <summary>Bytes of all segments up to the tail.</summary>
    public long UsedBytes => _sealedBytes + _offset;

    public bool HasRecordsInTail => LastLsn >= _tail.FirstLsn;

    /// <summary>Whether every write takes new space, so that zeros ahead and a new tail would gain nothing.</summary>
    public bool CopiesAlways { get; } = recovered.Tail.File.InPlaceBytesMin == IDiskFile.NeverInPlace;

    public int Gathered => _gathered;

    /// <summary>Bytes gathered and not yet written.</summary>
    public long GatheredBytes => _offset - _writtenTo;

    public bool FitsTail(long recordBytes) => _offset + recordBytes <= _tail.SizeBytes;

    /// <summary>Whether the record stays within the capacity, in the tail or in the segment after it.</summary>
    public bool FitsCapacity(long recordBytes) => FitsTail(recordBytes)
        ? UsedBytes + recordBytes <= options.CapacityBytes
        : _sealedBytes + _tail.SizeBytes + SegmentHeader.Bytes + recordBytes <= options.CapacityBytes;

    /// <summary>True until the disk has space to rewrite the tail's last records; appends must wait for that.</summary>
    public bool IsReadOnly => _repair is not null;

    /// <summary>Assigns the next LSN and position to the record, which must fit.</summary>
    public void Gather(PendingAppend append)
    {
        LogRecordHeader header = new(append.Record.Kind, LastLsn + 1, append.Lengths, append.Checksums);
        uint offset = (uint)_offset;
        Memory<byte> framed = _headers.AsMemory(_gathered * RecordCodec.HeaderBytes, RecordCodec.HeaderBytes);
        RecordCodec.Write(framed.Span, header, _syncedLsn, _tail.Identity, offset);
        _pieces.Add(framed);
        AddPiece(append.Record.Part0);
        AddPiece(append.Record.Part1);
        AddPiece(append.Record.Part2);
        AddPiece(append.Record.Part3);
        long bare = RecordCodec.HeaderBytes + RecordCodec.BytesOf(append.Lengths);
        AddPiece(Zeros.AsMemory(0, (int)(append.SizeBytes - bare)));

        append.Header = header;
        append.Position = new LogPosition(_tail.Number, offset);
        _tail.Mark(new SegmentCursor(header.Lsn, offset, (uint)(header.Lsn - _tail.FirstLsn)));
        _offset += append.SizeBytes;
        _gathered++;
        LastLsn++;
    }

    /// <summary>Writes the gathered records and, if requested, syncs all writes.</summary>
    /// <exception cref="DiskFullException">The disk is full. Unless the sync failed, call <see cref="TakeBackAsync"/>
    /// next.</exception>
    public async ValueTask CommitAsync(bool sync)
    {
        if (_gathered > 0)
        {
            await WriteAsync(sync);
        }

        if (sync && _dirty)
        {
            await _tail.File.SyncAsync(CancellationToken.None);
            OnSynced();
        }
    }

    /// <summary>Rewrites the last records not proven durable, if a full disk deferred that.</summary>
    /// <exception cref="DiskFullException">The disk is still full.</exception>
    public async ValueTask RepairAsync()
    {
        if (_repair is { } repair)
        {
            await repair.RunAsync(CancellationToken.None);
            _repair = null;
            _syncedLsn = repair.LastLsn;
        }
    }

    /// <summary>
    /// Rolls back the gathered records after a full disk, and syncs earlier writes. Fragments may have reached the
    /// file. The next write overwrites them, so that they cannot reappear after the records that replace them.
    /// </summary>
    public async ValueTask TakeBackAsync()
    {
        if (_repair is null)
        {
            _refusedTo = Math.Max(_refusedTo, _offset);
        }

        _pieces.Clear();
        LastLsn -= _gathered;
        _tail.UnmarkFrom(LastLsn + 1);
        _gathered = 0;
        _offset = _writtenTo;
        _zeroedTo = 0;
        if (_dirty)
        {
            await _tail.File.SyncAsync(CancellationToken.None);
            OnSynced();
        }
    }

    private async ValueTask WriteAsync(bool sync)
    {
        long covered = Math.Max(_offset, _refusedTo);
        AddZeros(covered - _offset);
        int least = _pieces.Count;
        if (sync && !CopiesAlways)
        {
            AddZerosAhead(covered);
        }

        try
        {
            await WritePiecesAsync(sync);
        }
        catch (DiskFullException full) when (!full.IsOfSync && _pieces.Count > least)
        {
            // The zeros are only an optimization; the write may fit without them.
            _pieces.RemoveRange(least, _pieces.Count - least);
            _zeroedTo = 0;
            await WritePiecesAsync(sync);
        }

        _pieces.Clear();
        _gathered = 0;
        _refusedTo = 0;
        _writtenTo = _offset;
    }

    private async ValueTask WritePiecesAsync(bool sync)
    {
        if (sync)
        {
            var bounds = new AppendBounds(NextOffset: _offset, UnusedTo: _tail.SizeBytes);
            await _tail.File.AppendAndSyncAsync(_writtenTo, _pieces, bounds, CancellationToken.None);
            OnSynced();
        }
        else
        {
            await _tail.File.WriteAsync(_writtenTo, _pieces, CancellationToken.None);
            _dirty = true;
        }
    }

    /// <summary>
    /// Appends zeros to a small commit that enters unwritten space. Later commits overwrite them, so their syncs change
    /// neither file length nor extents. That avoids a file system journal commit, which waits for all other writers'
    /// changes. Large commits are limited by the device anyway.
    /// </summary>
    private void AddZerosAhead(long from)
    {
        _commitsWithoutZeros = GatheredBytes > options.ZeroAheadBytes / 4
            ? CommitsBeforeZeros
            : Math.Max(0, _commitsWithoutZeros - 1);
        if (_offset <= _zeroedTo || _commitsWithoutZeros > 0)
        {
            return;
        }

        _zeroedTo = Math.Min(_offset + options.ZeroAheadBytes, _tail.SizeBytes);
        AddZeros(_zeroedTo - from);
    }

    private void AddZeros(long count)
    {
        for (long left = count; left > 0; left -= Zeros.Length)
        {
            AddPiece(Zeros.AsMemory(0, (int)Math.Min(left, Zeros.Length)));
        }
    }

    private void OnSynced()
    {
        _dirty = false;
        _syncedLsn = LastLsn;
    }

    /// <summary>
    /// Starts the next segment. Everything written must be synced before: recovery relies on only the newest segment
    /// having an unsynced tail.
    /// </summary>
    /// <param name="startsSmall">Whether the segments begin to double anew, as in a new log.</param>
    public async ValueTask RollAsync(bool startsSmall = false)
    {
        Protocol.Invariant.Check(!_dirty && _gathered == 0);
        Protocol.Invariant.Check(_tail.Number + 1 < LogSegmentState.FirstCompactedNumber);
        long bytes = options.SegmentBytesAfter(_tail);
        bytes = startsSmall ? Math.Min(bytes, options.FirstSegmentBytesOn(disk)) : bytes;
        SegmentHeader header = new(recovered.LogId, _tail.Number + 1, bytes, LastLsn + 1);
        LogSegment next = await SegmentFiles.CreateAsync(
            disk, folder, header, options.Preallocate, recovered.Pool, CancellationToken.None);
        (LogSegment left, long end) = (_tail, _offset);

        // From the roll on a rewrite may take the segment and release it.
        Protocol.Invariant.Check(left.TryAcquire());
        segments.Roll(next, LastLsn);
        _sealedBytes += left.SizeBytes;
        _tail = next;
        _zeroedTo = _refusedTo = 0;
        _offset = _writtenTo = SegmentHeader.Bytes;
        try
        {
            // Done after the roll: truncating briefly frees space that the tail would need if the roll failed.
            CutZeros(left, end);
        }
        finally
        {
            left.Release();
        }

        await PadTailAsync();
    }

    /// <summary>
    /// Extends a very short tail with zeros, so that it takes appends on a full disk. Losing the zeros is harmless.
    /// </summary>
    public async ValueTask PadTailAsync()
    {
        IDiskFile file = _tail.File;
        if (file.InPlaceBytesMin == 0 || CopiesAlways || IsReadOnly
            || file.LengthBytes is var length && length >= file.InPlaceBytesMin)
        {
            return;
        }

        try
        {
            var zeros = Zeros.AsMemory(0, file.InPlaceBytesMin - (int)length);
            await file.WriteAsync(length, [zeros], CancellationToken.None);
        }
        catch (DiskFullException)
        {
            // Appends are refused until there is room.
            return;
        }
    }

    /// <summary>
    /// Whether the tail is copy-on-write, so that every append needs new space, and the capacity allows another
    /// segment.
    /// </summary>
    public bool IsTailToBeLeft => !CopiesAlways && !_tail.File.OverwritesInPlace
        && _sealedBytes + _tail.SizeBytes + options.SegmentBytes <= options.CapacityBytes;

    /// <summary>Recomputes the sealed bytes after segments were removed.</summary>
    public void Recount() => _sealedBytes = segments.SealedBytes;

    /// <summary>
    /// Writes a closing mark that proves the last record durable, so that damage to the record is not mistaken for a
    /// torn tail.
    /// </summary>
    public async ValueTask MarkCleanAsync()
    {
        if (IsReadOnly)
        {
            return;
        }

        if (!FitsTail(RecordCodec.HeaderBytes))
        {
            CutZeros(_tail, _offset);
            return;
        }

        var mark = new byte[RecordCodec.HeaderBytes];
        LogRecordHeader header = new(RecordCodec.MarkKind, LastLsn + 1, default, default);
        RecordCodec.Write(mark, header, _syncedLsn, _tail.Identity, (uint)_offset);
        try
        {
            await _tail.File.WriteAndSyncAsync(_offset, [mark], CancellationToken.None);
            CutZeros(_tail, _offset + mark.Length);
            await PadTailAsync();
        }
        catch (DiskFullException full) when (!full.IsOfSync)
        {
            // Without the mark, the next opening treats the last records as unproven.
            return;
        }
    }

    /// <summary>
    /// Truncates a finished segment at its last record, so that a changed byte anywhere in it is detected. Trailing
    /// zeros left by a crash are harmless.
    /// </summary>
    private void CutZeros(LogSegment segment, long end)
    {
        // Truncating frees the reserved space, which another writer would take on a full disk.
        if (segment.File.LengthBytes <= end || (options.Preallocate && disk.FreeBytes < segment.SizeBytes))
        {
            return;
        }

        try
        {
            segment.File.Truncate(end);
            if (options.Preallocate)
            {
                segment.File.Preallocate(segment.SizeBytes);
            }
        }
        catch (DiskFullException)
        {
            // The reservation is best effort, as in recovery.
            return;
        }
    }

    private void AddPiece(ReadOnlyMemory<byte> piece)
    {
        if (!piece.IsEmpty)
        {
            _pieces.Add(piece);
        }
    }
}
