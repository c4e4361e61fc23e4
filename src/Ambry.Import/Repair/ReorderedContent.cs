using Ambry.Import.Sources;
using Ambry.Protocol;

namespace Ambry.Import.Repair;

/// <summary>Misread content with its fragments back in order. The caller owns the stream. One reader.</summary>
/// <param name="parts">Their sizes. MinIO begins a new block with each.</param>
/// <param name="guess">The lost bytes of the last block.</param>
internal sealed class ReorderedContent(Stream misread, IReadOnlyList<long> parts, FragmentShift shift, int guess)
    : ForwardStream
{
    private readonly IEnumerator<(int Length, bool EndsPart)> _blocks = BlocksOf(parts, shift).GetEnumerator();
    private readonly byte[] _buffer = new byte[2 * Math.Min(shift.BlockBytes, parts.Max())];
    private Memory<byte> _unread;

    public static IEnumerable<(int Length, bool EndsPart)> BlocksOf(IReadOnlyList<long> parts, FragmentShift shift)
    {
        foreach (long bytes in parts)
        {
            for (long left = bytes; left > 0; left -= shift.BlockBytes)
            {
                yield return ((int)Math.Min(left, shift.BlockBytes), left <= shift.BlockBytes);
            }
        }
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_unread.IsEmpty && _blocks.MoveNext())
        {
            Memory<byte> stored = _buffer.AsMemory(0, _blocks.Current.Length);
            await misread.ReadExactlyAsync(stored, cancellationToken);
            _unread = _buffer.AsMemory(stored.Length, stored.Length);
            if (!shift.TryUndo(stored, guess, _unread))
            {
                throw SourceException.Changed();
            }
        }

        int count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }
}
