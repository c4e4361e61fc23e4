using System.Text;
using System.Text.Unicode;
using Ambry.Protocol;

namespace Ambry.Metadata.Codec;

/// <summary>
/// Reads the output of <see cref="RecordWriter"/>. The first truncated, out-of-bounds or non-minimal field fails the
/// reader permanently: all later fields are empty, and <see cref="AtEnd"/> is false. Never throws on bad input.
/// </summary>
internal ref struct RecordReader(ReadOnlySpan<byte> source)
{
    private ReadOnlySpan<byte> _rest = source;

    public bool Failed { get; private set; }

    /// <summary>Whether all input was read and was valid.</summary>
    public readonly bool AtEnd => !Failed && _rest.IsEmpty;

    /// <summary>Bytes that were not read yet; 0 after a failure.</summary>
    public readonly int Remaining => _rest.Length;

    /// <summary>The unread input; empty after a failure.</summary>
    public readonly ReadOnlySpan<byte> Rest => _rest;

    public void Fail()
    {
        Failed = true;
        _rest = default;
    }

    /// <summary>Fails unless the next byte is the version given.</summary>
    public void Version(byte expected)
    {
        if (Byte() != expected)
        {
            Fail();
        }
    }

    /// <summary>Fails unless the next byte is a version from 1 to the newest.</summary>
    public byte VersionUpTo(byte newest)
    {
        byte version = Byte();
        if (version == 0 || version > newest)
        {
            Fail();
        }

        return version;
    }

    public byte Byte()
    {
        var span = Take(1);
        return span.IsEmpty ? (byte)0 : span[0];
    }

    public bool Bool()
    {
        byte value = Byte();
        if (value > 1)
        {
            Fail();
        }

        return value == 1;
    }

    public ulong Number()
    {
        ulong value = 0;
        ReadOnlySpan<byte> rest = _rest;
        for (int at = 0; at < rest.Length; at++)
        {
            byte next = rest[at];
            bool overflows = at == 9 && next > 1;
            bool isNotMinimal = at > 0 && next == 0;
            if (overflows || isNotMinimal)
            {
                break;
            }

            value |= (ulong)(next & 0x7F) << (7 * at);
            if (next < 0x80)
            {
                _rest = rest[(at + 1)..];
                return value;
            }
        }

        Fail();
        return 0;
    }

    public long NumberUpTo(long max)
    {
        ulong value = Number();
        if (value > (ulong)max)
        {
            Fail();
            return 0;
        }

        return (long)value;
    }

    public int Count(int max) => (int)NumberUpTo(max);

    public Guid Id()
    {
        var span = Take(16);
        return span.IsEmpty ? Guid.Empty : new Guid(span, bigEndian: true);
    }

    public BlobId Blob()
    {
        var span = Take(BlobId.EncodedLength);
        if (!BlobId.TryRead(span, out var id))
        {
            Fail();
        }

        return id;
    }

    public DateTimeOffset Time() =>
        DateTimeOffset.FromUnixTimeMilliseconds(NumberUpTo(DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    public ReadOnlySpan<byte> Bytes(int max)
    {
        // Most lengths take one byte, and a listing reads ten thousand of them.
        ReadOnlySpan<byte> rest = _rest;
        if (rest is [< 0x80 and var length, ..] && length <= max && length < rest.Length)
        {
            _rest = rest[(1 + length)..];
            return rest.Slice(1, length);
        }

        return Take(Count(max));
    }

    /// <summary>The bytes are copied.</summary>
    public ObjectKey Key()
    {
        var span = Bytes(ObjectKey.MaxBytes);
        if (span.IsEmpty)
        {
            Fail();
        }

        return new ObjectKey(span.ToArray());
    }

    public string Text()
    {
        var span = Bytes(RecordLimits.TextBytes);
        if (Ascii.IsValid(span))
        {
            // Latin-1 only widens the bytes, where UTF-8 would count them first.
            return Encoding.Latin1.GetString(span);
        }

        if (!Utf8.IsValid(span))
        {
            Fail();
            return "";
        }

        return Encoding.UTF8.GetString(span);
    }

    /// <summary>Validates and skips a string.</summary>
    public void SkipText()
    {
        if (!Utf8.IsValid(Bytes(RecordLimits.TextBytes)))
        {
            Fail();
        }
    }

    public void Skip(int bytes) => Take(bytes);

    public string? OptionalText() => Bool() ? Text() : null;

    public ulong? OptionalNumber() => Bool() ? Number() : null;

    public Guid? OptionalId() => Bool() ? Id() : null;

    private ReadOnlySpan<byte> Take(int bytes)
    {
        if (bytes > _rest.Length)
        {
            Fail();
            return default;
        }

        var taken = _rest[..bytes];
        _rest = _rest[bytes..];
        return taken;
    }
}
