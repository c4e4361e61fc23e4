using System.Collections;
using Ambry.Log;

namespace Ambry.Metadata.Codec;

/// <summary>
/// The parts of an object as they are stored, thousands maybe: decoded when somebody looks at one, and most requests
/// never do. Immutable; thread safe.
/// </summary>
internal sealed class PackedParts : IReadOnlyList<PartSummary>
{
    private readonly ReadOnlyMemory<byte> _stored;
    private PartSummary[]? _parts;

    private PackedParts(ReadOnlyMemory<byte> stored, int count)
    {
        _stored = stored;
        Count = count;
    }

    public int Count { get; }

    /// <summary>Without their number in front.</summary>
    public ReadOnlySpan<byte> Stored => _stored.Span;

    public PartSummary this[int index] => All()[index];

    /// <summary>Checks them all; whoever looks at them later finds them sound.</summary>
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

    /// <summary>Moves behind the parts and returns their number.</summary>
    public static int Skip(ref RecordReader reader, out int bytes)
    {
        int count = reader.Count(RecordLimits.Parts);
        var rest = reader.Rest;
        int at = 0;
        for (int i = 0; i < count && at <= rest.Length; i++)
        {
            // A part is its number, its size, a flag and, if that is set, a checksum with its length in front.
            at = BehindNumber(rest, BehindNumber(rest, at)) + 1;
            if (at <= rest.Length && rest[at - 1] != 0)
            {
                at = at < rest.Length && rest[at] < 0x80 ? at + 1 + rest[at] : BehindLongText(rest, at);
            }
        }

        reader.Skip(at);
        bytes = at;
        return count;
    }

    public IEnumerator<PartSummary> GetEnumerator() => ((IEnumerable<PartSummary>)All()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static int BehindNumber(ReadOnlySpan<byte> bytes, int at)
    {
        while (at < bytes.Length && bytes[at] >= 0x80)
        {
            at++;
        }

        return at + 1;
    }

    private static int BehindLongText(ReadOnlySpan<byte> bytes, int at)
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
            parts[i] = new PartSummary(
                reader.Count(RecordLimits.Parts), reader.NumberUpTo(long.MaxValue), reader.OptionalText());
        }

        return _parts = reader.AtEnd ? parts : throw new CorruptRecordException("An object's parts do not decode.");
    }
}
