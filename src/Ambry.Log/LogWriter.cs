using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// The tail of the log: gives records their LSN and place, gathers them, writes and syncs. Owned by the append loop;
/// not thread safe. After an exception, but for a full disk, it must not be used again.
/// </summary>
internal sealed class LogWriter(
    IDisk disk, string folder, AppendLogOptions options, LogSegmentSet segments, RecoveredLog recovered)
{
    /// <summary>Records of one gathered write: with up to six pieces each, within a few system calls.</summary>
    public const int MaxBatchRecords = 1024;

    private static readonly byte[] Zeros = new byte[64 * 1024];

    private readonly List<ReadOnlyMemory<byte>> _pieces = [];
    private readonly byte[] _headers = new byte[MaxBatchRecords * RecordCodec.HeaderBytes];
    private LogSegment _tail = recovered.Tail;
    private long _sealedBytes = segments.SealedBytes(options.BytesOf);
    private long _writtenTo = recovered.TailOffset;
    private long _offset = recovered.TailOffset;
    private long _zeroedTo;

    // Up to here the file may hold parts of records that a full disk has refused: the next write covers them.
    private long _refusedTo;
    private LogTailRepair? _repair = recovered.Repair;
    private int _gathered;
    private long _syncedLsn = recovered.SyncedLsn;
    private bool _dirty;

    public long LastLsn { get; private set; } = recovered.LastLsn;

    /// <summary>The newest record that is on the disk for sure.</summary>
    public long SyncedLsn => _syncedLsn;

    /// <summary>Bytes of the tail segment in use.</summary>
    public long TailBytes => _offset;

    /// <summary>Bytes of all segments up to the tail.</summary>
    public long UsedBytes => _sealedBytes + _offset;

    public bool HasRecordsInTail => LastLsn >= _tail.FirstLsn;

    public int Gathered => _gathered;

    /// <summary>Bytes gathered and not yet written.</summary>
    public long GatheredBytes => _offset - _writtenTo;

    public bool FitsTail(long recordBytes) => _offset + recordBytes <= _tail.SizeBytes;

    /// <summary>Whether the record stays within the capacity, in the tail or in the segment after it.</summary>
    public bool FitsCapacity(long recordBytes) => FitsTail(recordBytes)
        ? UsedBytes + recordBytes <= options.CapacityBytes
        : _sealedBytes + _tail.SizeBytes + SegmentHeader.Bytes + recordBytes <= options.CapacityBytes;

    /// <summary>Until the disk has room to write the tail's last records once more, nothing can follow them.</summary>
    public bool IsReadOnly => _repair is not null;

    /// <summary>Gives the record, which must fit, the next LSN and place.</summary>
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

    /// <summary>Writes what is gathered, and makes everything written durable where that is asked for.</summary>
    /// <exception cref="DiskFullException">A write found no room, unless it is of a sync: <see cref="TakeBackAsync"/>
    /// comes next.</exception>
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

    /// <summary>
    /// Writes the records at the end once more that nothing proves durable, if the disk had no room for that yet.
    /// </summary>
    /// <exception cref="DiskFullException">It still has none.</exception>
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
    /// Takes back what was gathered and found no room, and makes durable what was written before. Parts of it may have
    /// reached the file: the next write covers them, so that they do not come back behind the records that take their
    /// place.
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
        if (sync)
        {
            AddZerosAhead(covered);
        }

        try
        {
            await WritePiecesAsync(sync);
        }
        catch (DiskFullException full) when (!full.IsOfSync && _pieces.Count > least)
        {
            // The zeros are for speed alone: without them there may be room.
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
            await _tail.File.WriteAndSyncAsync(_writtenTo, _pieces, CancellationToken.None);
            OnSynced();
        }
        else
        {
            await _tail.File.WriteAsync(_writtenTo, _pieces, CancellationToken.None);
            _dirty = true;
        }
    }

    /// <summary>
    /// Lets a small commit that enters unwritten space write zeros behind itself. The commits after it overwrite them:
    /// their sync needs no change of the file's length and extents, and so no commit of the file system's journal,
    /// which waits for all that others have in it. Large commits wait for the device itself.
    /// </summary>
    private void AddZerosAhead(long from)
    {
        if (_offset <= _zeroedTo || GatheredBytes > options.ZeroAheadBytes / 4)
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
    public async ValueTask RollAsync()
    {
        Protocol.Invariant.Check(!_dirty && _gathered == 0);
        Protocol.Invariant.Check(_tail.Number + 1 < LogSegmentState.FirstCompactedNumber);
        SegmentHeader header = new(recovered.LogId, _tail.Number + 1, options.SegmentBytes, LastLsn + 1);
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
            // Only now: for a moment the cut gives away the space that the tail would need if there were no next one.
            CutZeros(left, end);
        }
        finally
        {
            left.Release();
        }
    }

    /// <summary>
    /// Whether appending to the tail takes room again and again, as the file system writes each changed block
    /// elsewhere; and the capacity allows for another segment.
    /// </summary>
    public bool IsTailToBeLeft => !_tail.File.OverwritesInPlace
        && _sealedBytes + _tail.SizeBytes + options.SegmentBytes <= options.CapacityBytes;

    /// <summary>Forgets the bytes of segments that have left the log.</summary>
    public void Recount() => _sealedBytes = segments.SealedBytes(options.BytesOf);

    /// <summary>
    /// Leaves a mark behind the last record that proves it durable, so that damage to it is not mistaken for a torn
    /// tail.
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
        }
        catch (DiskFullException full) when (!full.IsOfSync)
        {
            // Without the mark the next opening looks closer at the last records.
            return;
        }
    }

    /// <summary>
    /// A segment that is left ends with its last record: then a changed byte anywhere in it is found. Zeros that a
    /// crash leaves behind the end do no harm.
    /// </summary>
    private void CutZeros(LogSegment segment, long end)
    {
        // A cut gives the space behind it away, and on a full disk somebody else takes it.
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
            // The space is a comfort: recovery does without it too.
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
