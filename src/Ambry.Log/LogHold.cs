using Microsoft.Win32.SafeHandles;

namespace Ambry.Log;

/// <summary>
/// Keeps one segment's file open and readable. Truncation and compaction may unlink the file; its space is freed after
/// the last hold is released. Immutable; dispose once.
/// </summary>
/// <remarks>A hold does not prevent erasure. Erased content reads as zeros.</remarks>
public sealed class LogHold : IDisposable
{
    private readonly LogSegment _segment;
    private int _released;

    internal LogHold(LogSegment segment)
    {
        _segment = segment;
        Handle = segment.File.HoldHandle();
    }

    /// <summary>The segment's file, for zero-copy transfers; null on a simulated disk.</summary>
    public SafeFileHandle? Handle { get; }

    /// <summary>The file offset of a record's part.</summary>
    public long OffsetOf(LogPosition position, in LogRecordHeader header, int part)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(position.Segment, _segment.Number, nameof(position));
        return position.Offset + RecordCodec.OffsetOf(header.Lengths, part);
    }

    /// <summary>Whether a range of the file is probably in the page cache.</summary>
    public bool MayBeCached(long offset, int length) => _segment.File.MayBeCached(offset, length);

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _released, 1) == 0)
        {
            if (Handle is not null)
            {
                _segment.File.LetHandleGo();
            }

            _segment.Release();
        }
    }
}
