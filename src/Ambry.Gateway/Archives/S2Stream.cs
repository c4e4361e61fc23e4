using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Gateway.Archives;

/// <summary>
/// Decompresses Snappy's framing format with the additions of S2, which minio-go uses: larger blocks, and copies that
/// repeat the last offset. A defect is an S3Exception. One reader at a time; does not own its input.
/// </summary>
internal sealed class S2Stream(Stream input) : ForwardStream
{
    /// <summary>The size that minio-go writes. The stream holds two blocks.</summary>
    public const int BlockBytesMax = 1024 * 1024;

    private const string Damaged = "its compressed data is damaged";
    private const string TooLarge = "it has a block of more than 1 MiB";

    private byte[] _chunk = new byte[4];
    private byte[] _block = [];
    private ReadOnlyMemory<byte> _unread;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_unread.IsEmpty && await input.TryFillAsync(_chunk.AsMemory(0, 4), cancellationToken))
        {
            var (type, length) = (_chunk[0], (int)(BinaryPrimitives.ReadUInt32LittleEndian(_chunk) >> 8));
            ArchiveInput.Require(length <= BlockBytesMax + 16, TooLarge);
            if (_chunk.Length < length)
            {
                _chunk = new byte[length];
            }

            await input.FillAsync(_chunk.AsMemory(0, length), cancellationToken);

            // The types from 0x80 are the stream's name, padding and indexes.
            if (type < 0x80)
            {
                ArchiveInput.Require(type <= 1 && length >= 4, Damaged);
                _unread = type == 0 ? Decode(_chunk.AsSpan(4..length)) : _chunk.AsMemory(4..length);
                uint masked = unchecked(uint.RotateRight(Crc32C.Compute(_unread.Span), 15) + 0xA282EAD8);
                ArchiveInput.Require(masked == BinaryPrimitives.ReadUInt32LittleEndian(_chunk), Damaged);
            }
        }

        int count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    /// <summary>Takes a little-endian number of up to four bytes.</summary>
    private static long Take(ref ReadOnlySpan<byte> source, int bytes)
    {
        ArchiveInput.Require(bytes <= source.Length, Damaged);
        long value = 0;
        for (int i = 0; i < bytes; i++)
        {
            value |= (long)source[i] << (8 * i);
        }

        source = source[bytes..];
        return value;
    }

    private static (long Offset, long Length) TakeCopy(ref ReadOnlySpan<byte> source, int tag, long lastOffset)
    {
        if ((tag & 3) != 1)
        {
            return (Take(ref source, (tag & 3) == 2 ? 2 : 4), (tag >> 2) + 1);
        }

        var (offset, code) = (((tag >> 5) << 8) + Take(ref source, 1), (tag >> 2) & 7);
        return offset != 0 ? (offset, code + 4) : (lastOffset, 4 + code switch
        {
            5 => Take(ref source, 1) + 4,
            6 => Take(ref source, 2) + 256,
            7 => Take(ref source, 3) + 65536,
            _ => code,
        });
    }

    private Memory<byte> Decode(ReadOnlySpan<byte> source)
    {
        int size = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7)
        {
            digit = (int)Take(ref source, 1);
            size |= (digit & 0x7F) << shift;
            ArchiveInput.Require(shift <= 14 && size <= BlockBytesMax, TooLarge);
        }

        if (_block.Length < size)
        {
            _block = new byte[size];
        }

        var (at, offset) = (0, 0L);
        while (!source.IsEmpty)
        {
            int tag = (int)Take(ref source, 1);
            if ((tag & 3) == 0)
            {
                long literal = 1 + (tag >> 2 < 60 ? tag >> 2 : Take(ref source, (tag >> 2) - 59));
                ArchiveInput.Require(literal <= Math.Min(source.Length, size - at), Damaged);
                source[..(int)literal].CopyTo(_block.AsSpan(at));
                source = source[(int)literal..];
                at += (int)literal;
                continue;
            }

            // A copy may overlap its own output.
            (offset, long length) = TakeCopy(ref source, tag, offset);
            ArchiveInput.Require(offset > 0 && offset <= at && length <= size - at, Damaged);
            for (long end = at + length; at < end; at++)
            {
                _block[at] = _block[at - offset];
            }
        }

        ArchiveInput.Require(at == size, Damaged);
        return _block.AsMemory(0, size);
    }
}
