namespace Ambry.Testing;

/// <summary>
/// A growing array of bytes, in pages; holes are zero and take no memory. Not thread safe, but a copy may go to another
/// thread: a page that two share is never written again.
/// </summary>
internal sealed class SimDiskBytes
{
    private const int PageBytes = 8192;

    private List<(byte[]? Bytes, bool IsOwn)> _pages = [];

    public long Length { get; private set; }

    public int Read(long offset, Span<byte> target)
    {
        int count = (int)Math.Clamp(Length - offset, 0, target.Length);
        for (Span<byte> rest = target[..count]; !rest.IsEmpty;)
        {
            (int page, int at, int length) = Locate(offset, rest.Length);
            if (page < _pages.Count && _pages[page].Bytes is { } bytes)
            {
                bytes.AsSpan(at, length).CopyTo(rest);
            }
            else
            {
                rest[..length].Clear();
            }

            rest = rest[length..];
            offset += length;
        }

        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> source)
    {
        Length = Math.Max(Length, offset + source.Length);
        while (!source.IsEmpty)
        {
            (int page, int at, int length) = Locate(offset, source.Length);
            if ((page < _pages.Count && _pages[page].Bytes is not null) || source[..length].ContainsAnyExcept((byte)0))
            {
                source[..length].CopyTo(Own(page).AsSpan(at));
            }

            source = source[length..];
            offset += length;
        }
    }

    public void Truncate(long length)
    {
        (int page, int at, _) = Locate(length, 0);
        if (page < _pages.Count)
        {
            Own(page).AsSpan(at).Clear();
            _pages.RemoveRange(page + 1, _pages.Count - page - 1);
        }

        Length = length;
    }

    public byte[] ToArray()
    {
        byte[] bytes = new byte[Length];
        Read(0, bytes);
        return bytes;
    }

    public SimDiskBytes Copy()
    {
        _pages = _pages.ConvertAll(page => (page.Bytes, false));
        return new SimDiskBytes { _pages = [.. _pages], Length = Length };
    }

    private static (int Page, int At, int Length) Locate(long offset, int wanted) =>
        ((int)(offset / PageBytes), (int)(offset % PageBytes), Math.Min(wanted, PageBytes - (int)(offset % PageBytes)));

    /// <summary>Returns a page that may be written.</summary>
    private byte[] Own(int page)
    {
        while (_pages.Count <= page)
        {
            _pages.Add(default);
        }

        if (!_pages[page].IsOwn)
        {
            _pages[page] = (_pages[page].Bytes is { } shared ? [.. shared] : new byte[PageBytes], true);
        }

        return _pages[page].Bytes!;
    }
}
