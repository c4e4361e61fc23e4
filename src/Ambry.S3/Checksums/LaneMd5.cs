using System.Buffers.Binary;

namespace Ambry.S3.Checksums;

/// <summary>The MD5 of one message, computed in <see cref="Md5Lanes"/>. One call at a time.</summary>
internal sealed class LaneMd5(Md5Lanes lanes)
{
    private const int BlockBytes = Md5Rounds.BlockBytes;

    // The start of an incomplete block, and room for the padding.
    private readonly byte[] _tail = new byte[2 * BlockBytes];
    private Md5Words<uint> _state = Md5Rounds.Initial;
    private long _lengthBytes;

    public ref Md5Words<uint> State => ref _state;

    private int TailBytes => (int)(_lengthBytes % BlockBytes);

    /// <summary>The bytes must stay unchanged until this completes.</summary>
    public ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        int missing = (BlockBytes - TailBytes) % BlockBytes;
        int taken = Math.Min(missing, bytes.Length);
        bytes.Span[..taken].CopyTo(_tail.AsSpan(TailBytes));
        _lengthBytes += bytes.Length;
        if (taken < missing)
        {
            return default;
        }

        if (missing > 0)
        {
            Md5Rounds.Compress(ref _state, _tail.AsSpan(0, BlockBytes));
        }

        bytes.Span[^TailBytes..].CopyTo(_tail);
        return lanes.CompressAsync(this, bytes[taken..^TailBytes]);
    }

    /// <summary>Pads the message and writes its digest. Call once.</summary>
    public void Finish(Span<byte> digest)
    {
        Span<byte> last = _tail.AsSpan(0, TailBytes < BlockBytes - sizeof(long) ? BlockBytes : 2 * BlockBytes);
        last[TailBytes..].Clear();
        last[TailBytes] = 0x80;
        BinaryPrimitives.WriteInt64LittleEndian(last[^sizeof(long)..], _lengthBytes * 8);
        Md5Rounds.Compress(ref _state, last);
        BinaryPrimitives.WriteUInt32LittleEndian(digest, _state.A);
        BinaryPrimitives.WriteUInt32LittleEndian(digest[4..], _state.B);
        BinaryPrimitives.WriteUInt32LittleEndian(digest[8..], _state.C);
        BinaryPrimitives.WriteUInt32LittleEndian(digest[12..], _state.D);
    }
}
