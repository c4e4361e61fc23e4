namespace Ambry.Disks;

/// <summary>Reads a head, parts and trailing zeros as one sequence of bytes. Not thread safe.</summary>
internal sealed class PartReader(ReadOnlyMemory<byte> head, IReadOnlyList<ReadOnlyMemory<byte>> parts, int zeros)
{
    private ReadOnlyMemory<byte> _rest = head;
    private int _next;

    public long LengthBytes { get; } = head.Length + BytesOf(parts) + zeros;

    public static long BytesOf(IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        long bytes = 0;
        for (int i = 0; i < parts.Count; i++)
        {
            bytes += parts[i].Length;
        }

        return bytes;
    }

    public void Fill(Span<byte> target)
    {
        while (!target.IsEmpty && Take(target.Length) is { IsEmpty: false } taken)
        {
            taken.CopyTo(target);
            target = target[taken.Length..];
        }

        target.Clear();
    }

    public void Skip(long bytes)
    {
        while (bytes > 0 && Take(bytes) is { IsEmpty: false } taken)
        {
            bytes -= taken.Length;
        }
    }

    /// <summary>Returns the next bytes of one part; none once only zeros follow.</summary>
    private ReadOnlySpan<byte> Take(long bytesMax)
    {
        while (_rest.IsEmpty && _next < parts.Count)
        {
            _rest = parts[_next++];
        }

        ReadOnlySpan<byte> taken = _rest.Span[..(int)Math.Min(_rest.Length, bytesMax)];
        _rest = _rest[taken.Length..];
        return taken;
    }
}
