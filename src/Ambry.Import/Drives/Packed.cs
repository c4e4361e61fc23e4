using System.Text;
using MessagePack;

namespace Ambry.Import.Drives;

/// <summary>
/// One value of MessagePack, which is decoded on demand. An absent value reads as empty. Immutable.
/// </summary>
internal readonly struct Packed(ReadOnlyMemory<byte> encoded)
{
    public long Number => new MessagePackReader(encoded).ReadInt64();

    public bool IsTrue => encoded.Span is [MessagePackCode.True];

    /// <summary>The content of a binary, a string or an extension.</summary>
    public ReadOnlyMemory<byte> Bytes
    {
        get
        {
            if (IsNil)
            {
                return default;
            }

            if (MessagePackPrimitives.TryReadExtHeader(encoded.Span, out _, out int length, out int header)
                != DecodeResult.Success)
            {
                // That also reads the header of a string.
                var reader = new MessagePackReader(encoded);
                (length, header) = (reader.ReadBinHeader(), (int)reader.BytesConsumed);
            }

            return length <= encoded.Length - header ? encoded.Slice(header, length) : throw new InvalidDataException();
        }
    }

    public string Text => Encoding.UTF8.GetString(Bytes.Span);

    private bool IsNil => encoded.Span is [] or [MessagePackCode.Nil];

    /// <summary>Whether an exception of a decoder means that its input is malformed.</summary>
    public static bool IsMalformed(Exception fault) => fault is MessagePackSerializationException
        or EndOfStreamException or OverflowException or InvalidDataException or InsufficientExecutionStackException;

    /// <summary>Returns the values that follow each other in these bytes.</summary>
    public static List<Packed> Split(ReadOnlyMemory<byte> values)
    {
        List<Packed> items = [];
        for (var reader = new MessagePackReader(values); !reader.End;)
        {
            int start = (int)reader.BytesConsumed;
            reader.Skip();
            items.Add(new Packed(values[start..(int)reader.BytesConsumed]));
        }

        return items;
    }

    public List<Packed> ToList()
    {
        var reader = new MessagePackReader(encoded);
        return ItemsFrom(IsNil ? 0 : reader.ReadArrayHeader(), reader.BytesConsumed);
    }

    /// <summary>MinIO spells the same name in several cases, so the result ignores case.</summary>
    public Dictionary<string, Packed> ToMap()
    {
        var reader = new MessagePackReader(encoded);
        List<Packed> items = ItemsFrom(IsNil ? 0 : 2L * reader.ReadMapHeader(), reader.BytesConsumed);
        var map = new Dictionary<string, Packed>(items.Count / 2, StringComparer.OrdinalIgnoreCase);
        for (int at = 0; at < items.Count; at += 2)
        {
            map[items[at].Text] = items[at + 1];
        }

        return map;
    }

    private List<Packed> ItemsFrom(long count, long offset) => count == 0 ? []
        : Split(encoded[(int)offset..]) is var items && items.Count == count ? items
        : throw new InvalidDataException();
}
