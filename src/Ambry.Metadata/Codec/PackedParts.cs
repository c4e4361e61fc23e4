using System.Buffers.Binary;
using System.Collections;
using Ambry.Log;

namespace Ambry.Metadata.Codec;

/// <summary>
/// The encoded parts of an object, possibly thousands. Decoded lazily, because most requests never read them.
/// Immutable; thread safe.
/// </summary>
internal sealed class PackedParts : IReadOnlyList<PartSummary>
{
    private const char SaltMark = '\0';

    private readonly ReadOnlyMemory<byte> _stored;
    private PartSummary[]? _parts;

    private PackedParts(ReadOnlyMemory<byte> stored, int count)
    {
        _stored = stored;
        Count = count;
    }

    public int Count { get; }

    /// <summary>The encoded parts without the count prefix.</summary>
    public ReadOnlySpan<byte> Stored => _stored.Span;

    public PartSummary this[int index] => All()[index];

    /// <summary>Validates all parts, so that lazy decoding cannot fail.</summary>
    public static IReadOnlyList<PartSummary> Read(ref RecordReader reader)
    {
        int count = reader.Count(RecordLimits.Parts);
        var source = reader.Rest;
        for (int i = 0; i < count && !reader.Failed; i++)
        {
            reader.Count(RecordLimits.Parts);
            reader.NumberUpTo(long.MaxValue);
            if (reader.Bool())
            {
                reader.SkipText();
            }
        }

        return count == 0 || reader.Failed ? [] : new PackedParts(source[..^reader.Remaining].ToArray(), count);
    }

    /// <summary>Refers to the parts within a stored value, which passed <see cref="Read"/> when it was written.
    /// </summary>
    /// <param name="stored">The bytes that the reader reads.</param>
    public static IReadOnlyList<PartSummary> ReadInPlace(ref RecordReader reader, ReadOnlyMemory<byte> stored)
    {
        int count = Skip(ref reader, out int bytes);
        return count == 0 || reader.Failed ? [] : new PackedParts(stored[..^reader.Remaining][^bytes..], count);
    }

    /// <summary>Skips the parts and returns their count.</summary>
    public static int Skip(ref RecordReader reader, out int bytes)
    {
        int count = reader.Count(RecordLimits.Parts);
        var rest = reader.Rest;
        int at = 0;
        for (int i = 0; i < count && at <= rest.Length; i++)
        {
            // A part is its number, its size, a flag and, if that is set, a checksum with its length in front.
            int start = at;
            int flag = BehindNumber(rest, BehindNumber(rest, at));
            at = flag < rest.Length && rest[flag] != 0 ? BehindText(rest, flag + 1) : flag + 1;
            int alike = CountAlike(rest[start..], flag - start, at - start, count - i - 1);
            i += alike;
            at += alike * (at - start);
        }

        reader.Skip(at);
        bytes = at;
        return count;
    }

    /// <summary>A salt follows the checksum in the same text, so parts keep their layout.</summary>
    public static string? TextOf(PartSummary part) =>
        part.Salt is null ? part.Checksum : $"{part.Checksum}{SaltMark}{part.Salt}";

    public IEnumerator<PartSummary> GetEnumerator() => ((IEnumerable<PartSummary>)All()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>
    /// Counts the parts after the first one whose fields have the same lengths, as nearly all of an upload's have. That
    /// takes one masked comparison per part: the continuation bits of both numbers, and the flag.
    /// </summary>
    private static int CountAlike(ReadOnlySpan<byte> parts, int flag, int stride, int max)
    {
        int last = parts.Length - sizeof(ulong) - 1;
        if (flag >= sizeof(ulong) || stride >= 0x80 || stride > last)
        {
            return 0;
        }

        ulong mask = (0x8080_8080_8080_8080 & ((1UL << (8 * flag)) - 1)) | (0xFFUL << (8 * flag));
        ulong shape = BinaryPrimitives.ReadUInt64LittleEndian(parts) & mask;
        int textLength = parts[flag] == 0 ? flag : flag + 1;
        int alike = 0;
        for (int at = stride; alike < max && at <= last; at += stride, alike++)
        {
            if ((BinaryPrimitives.ReadUInt64LittleEndian(parts[at..]) & mask) != shape
                || parts[at + textLength] != parts[textLength])
            {
                break;
            }
        }

        return alike;
    }

    private static PartSummary ToPart(int number, long sizeBytes, string? text) =>
        text?.IndexOf(SaltMark, StringComparison.Ordinal) is int mark and >= 0
            ? new PartSummary(number, sizeBytes, mark == 0 ? null : text[..mark], text[(mark + 1)..])
            : new PartSummary(number, sizeBytes, text);

    private static int BehindNumber(ReadOnlySpan<byte> bytes, int at)
    {
        while (at < bytes.Length && bytes[at] >= 0x80)
        {
            at++;
        }

        return at + 1;
    }

    private static int BehindText(ReadOnlySpan<byte> bytes, int at)
    {
        var reader = new RecordReader(bytes[at..]);
        reader.SkipText();
        return reader.Failed ? bytes.Length + 1 : bytes.Length - reader.Remaining;
    }

    private PartSummary[] All()
    {
        if (_parts is { } known)
        {
            return known;
        }

        var reader = new RecordReader(Stored);
        var parts = new PartSummary[Count];
        for (int i = 0; i < parts.Length; i++)
        {
            parts[i] = ToPart(
                reader.Count(RecordLimits.Parts), reader.NumberUpTo(long.MaxValue), reader.OptionalText());
        }

        return _parts = reader.AtEnd ? parts : throw new CorruptRecordException("An object's parts do not decode.");
    }
}
