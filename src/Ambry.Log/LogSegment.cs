using System.Globalization;
using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// One segment and its open file. Reference counted: a segment removed from the log stays readable until its last
/// reader releases it. Seek points are guarded by <c>_gate</c>; everything else is immutable.
/// </summary>
internal sealed class LogSegment(SegmentHeader header, string path, IDiskFile file)
{
    // A mark each 256 KiB: finding an LSN reads at most that much, at 16 bytes a mark.
    private const long MarkEveryBytes = 256 * 1024;

    private readonly Lock _gate = new();
    private readonly List<SegmentCursor> _seekPoints = [new(header.FirstLsn, SegmentHeader.Bytes, 0)];
    private Action<LogSegment>? _discard;
    private int _references = 1;

    public SegmentHeader Header => header;

    public Guid LogId => header.LogId;

    public uint Number => header.Number;

    public long FirstLsn => header.FirstLsn;

    public long SizeBytes => header.SizeBytes;

    public string Path => path;

    public IDiskFile File => file;

    /// <summary>Ties records to this segment of this log.</summary>
    public uint Identity { get; } = RecordCodec.SegmentIdentity(header.LogId, header.Number);

    public static string FileName(uint number) => number.ToString("D10", CultureInfo.InvariantCulture) + ".log";

    /// <summary>Returns false if the last reference has already been released.</summary>
    public bool TryAcquire()
    {
        int references = Volatile.Read(ref _references);
        while (references > 0)
        {
            int seen = Interlocked.CompareExchange(ref _references, references + 1, references);
            if (seen == references)
            {
                return true;
            }

            references = seen;
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            file.Dispose();
            _discard?.Invoke(this);
        }
    }

    /// <summary>
    /// Releases a segment that was permanently removed from the log. The last release discards the file.
    /// </summary>
    public void Retire(Action<LogSegment> discard)
    {
        _discard = discard;
        Release();
    }

    /// <summary>Remembers where a record starts, if the newest mark is far enough behind.</summary>
    public void Mark(SegmentCursor record)
    {
        lock (_gate)
        {
            if (record.Offset - (long)_seekPoints[^1].Offset >= MarkEveryBytes)
            {
                _seekPoints.Add(record);
            }
        }
    }

    /// <summary>Removes the seek points from an LSN on.</summary>
    public void UnmarkFrom(long lsn)
    {
        lock (_gate)
        {
            // The first mark is the start of the segment and is always valid.
            int kept = _seekPoints.FindIndex(1, mark => mark.Lsn >= lsn);
            if (kept > 0)
            {
                _seekPoints.RemoveRange(kept, _seekPoints.Count - kept);
                _seekPoints.TrimExcess();
            }
        }
    }

    /// <summary>The nearest mark at or before an LSN. All records before the mark have lower LSNs.</summary>
    public SegmentCursor Nearest(long lsn)
    {
        lock (_gate)
        {
            int low = 0;
            int high = _seekPoints.Count - 1;
            while (low < high)
            {
                int middle = (low + high + 1) / 2;
                (low, high) = _seekPoints[middle].Lsn <= lsn ? (middle, high) : (low, middle - 1);
            }

            return _seekPoints[low];
        }
    }

    public CorruptRecordException Corrupt(long offset, string what) =>
        new($"Segment {path}, offset {offset}: {what}.");
}
