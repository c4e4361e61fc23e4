using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Makes a file's appends whole pages, so that each is one direct write. It keeps a copy of the partial page at which
/// the next append begins, and writes those bytes again, as the kernel's write-back would. Not thread safe: no other
/// change of the file runs beside an append.
/// </summary>
internal sealed class FileTail(FileHandle file, DirectWrites direct)
{
    private const long Unknown = -1;

    private readonly byte[] _page = new byte[DirectWrites.PageBytes];

    // The file offset at which the copy ends.
    private long _end = Unknown;

    /// <summary>Discards the copy, because the file changes in another way.</summary>
    public void Forget() => _end = Unknown;

    /// <inheritdoc cref="DirectWrites.TryWrite"/>
    public bool TryAppend(
        SafeFileHandle handle,
        long offset,
        IReadOnlyList<ReadOnlyMemory<byte>> parts,
        AppendBounds bounds,
        byte[] buffer)
    {
        ReadOnlyMemory<byte> head = _page.AsMemory(0, _end == offset ? IntoPage(offset) : 0);

        // After a failed write, the next one keeps the file's own bytes.
        Forget();
        long end = offset + PartReader.BytesOf(parts);
        int zeros = (_page.Length - IntoPage(end)) % _page.Length;
        var source = new PartReader(head, parts, end + zeros <= bounds.UnusedTo ? zeros : 0);
        if (!direct.TryWrite(file, handle, offset - head.Length, source, buffer))
        {
            return false;
        }

        long pageStart = bounds.NextOffset - IntoPage(bounds.NextOffset);
        if (pageStart >= offset - head.Length)
        {
            long from = Math.Max(offset, pageStart);
            var written = new PartReader(default, parts, zeros: 0);
            written.Skip(from - offset);
            written.Fill(_page.AsSpan(IntoPage(from), (int)(bounds.NextOffset - from)));
            _end = bounds.NextOffset;
        }

        return true;
    }

    private int IntoPage(long offset) => (int)(offset % _page.Length);
}
