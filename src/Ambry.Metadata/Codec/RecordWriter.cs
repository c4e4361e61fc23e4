using System.Buffers;
using System.Text;
using Ambry.Protocol;

namespace Ambry.Metadata.Codec;

/// <summary>
/// Writes the fields of metadata records: minimal LEB128 numbers, length-prefixed bytes and big-endian ids. The
/// encoding is canonical, so equal records have equal bytes. Not thread safe.
/// </summary>
internal sealed class RecordWriter
{
    private const int UsualBytes = 512;
    private const int KeptBytesMax = 64 * 1024;

    /// <summary>The buffer of this thread's last finished writer.</summary>
    [ThreadStatic]
    private static byte[]? _spare;

    private byte[] _buffer = _spare ?? new byte[UsualBytes];

    public RecordWriter()
    {
        _spare = null;
    }

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, Length);

    public void Byte(byte value) => Take(1)[0] = value;

    public void Bool(bool value) => Byte(value ? (byte)1 : (byte)0);

    public void Number(ulong value)
    {
        var span = Room(10);
        int at = 0;
        while (value >= 0x80)
        {
            span[at++] = (byte)(value | 0x80);
            value >>= 7;
        }

        span[at++] = (byte)value;
        Length += at;
    }

    public void Number(long value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        Number((ulong)value);
    }

    public void Count(int value, int max)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, max);
        Number((long)value);
    }

    public void Id(Guid value) => value.TryWriteBytes(Take(16), bigEndian: true, out _);

    public void Blob(BlobId value) => value.Write(Take(BlobId.EncodedLength));

    /// <summary>Whole milliseconds since 1970.</summary>
    public void Time(DateTimeOffset value) => Number(value.ToUnixTimeMilliseconds());

    public void Bytes(ReadOnlySpan<byte> value, int max)
    {
        Count(value.Length, max);
        Stored(value);
    }

    /// <summary>Copies already encoded bytes.</summary>
    public void Stored(ReadOnlySpan<byte> value) => value.CopyTo(Take(value.Length));

    /// <summary>Writes a key of 1 to 1,024 bytes.</summary>
    public void Key(ObjectKey key)
    {
        ArgumentOutOfRangeException.ThrowIfZero(key.Bytes.Length, nameof(key));
        Bytes(key.Span, ObjectKey.MaxBytes);
    }

    public void Text(string value)
    {
        // Most texts are ASCII and short enough for a length of one byte, so one pass suffices.
        if (value.Length < 0x80 && Ascii.FromUtf16(value, Room(1 + value.Length)[1..], out _) == OperationStatus.Done)
        {
            Take(1 + value.Length)[0] = (byte)value.Length;
            return;
        }

        int bytes = Encoding.UTF8.GetByteCount(value);
        Count(bytes, RecordLimits.TextBytes);
        Encoding.UTF8.GetBytes(value, Take(bytes));
    }

    public void OptionalText(string? value)
    {
        Bool(value is not null);
        if (value is not null)
        {
            Text(value);
        }
    }

    public void OptionalNumber(ulong? value)
    {
        Bool(value is not null);
        if (value is { } number)
        {
            Number(number);
        }
    }

    public void OptionalId(Guid? value)
    {
        Bool(value is not null);
        if (value is { } id)
        {
            Id(id);
        }
    }

    /// <summary>Returns the bytes and leaves the buffer to the next writer. This one cannot be used again.</summary>
    public byte[] Finish()
    {
        byte[] bytes = Written.ToArray();
        (_spare, _buffer) = (_buffer.Length <= KeptBytesMax ? _buffer : null, null!);
        return bytes;
    }

    /// <summary>Returns the next bytes, which the caller must fill.</summary>
    private Span<byte> Take(int bytes)
    {
        Span<byte> taken = Room(bytes);
        Length += bytes;
        return taken;
    }

    private Span<byte> Room(int bytes)
    {
        if (_buffer.Length - Length < bytes)
        {
            Array.Resize(ref _buffer, checked(Length + Math.Max(bytes, _buffer.Length)));
        }

        return _buffer.AsSpan(Length, bytes);
    }
}
