using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Encodes sorted items with prefix-compressed keys, for the wire and for backups. Layout: docs/formats.md, "Metadata:
/// backup".
/// </summary>
internal static class SnapshotItems
{
    /// <summary>A sanity limit on the decoded count, above that of any real page.</summary>
    private const int CountMax = 1 << 20;
    private const int KeyBytesMax = 4096;
    private const int ValueBytesMax = 8 << 20;

    public static void Write(RecordWriter writer, IReadOnlyList<ShardItem> items)
    {
        writer.Count(items.Count, CountMax);
        ReadOnlyMemory<byte> previous = default;
        foreach (var item in items)
        {
            int shared = previous.Span.CommonPrefixLength(item.Key.Span);
            writer.Count(shared, KeyBytesMax);
            writer.Bytes(item.Key.Span[shared..], KeyBytesMax);
            writer.Bytes(item.Value.Span, ValueBytesMax);
            previous = item.Key;
        }
    }

    /// <summary>Fails the reader on invalid input.</summary>
    public static List<ShardItem> Read(ref RecordReader reader)
    {
        int count = reader.Count(CountMax);
        var items = new List<ShardItem>(Math.Min(count, 4096));
        byte[] previous = [];
        for (int i = 0; i < count && !reader.Failed; i++)
        {
            int shared = reader.Count(KeyBytesMax);
            var rest = reader.Bytes(KeyBytesMax);
            var value = reader.Bytes(ValueBytesMax);
            if (shared > previous.Length)
            {
                reader.Fail();
                break;
            }

            byte[] key = [.. previous.AsSpan(0, shared), .. rest];
            if (i > 0 && key.AsSpan().SequenceCompareTo(previous) <= 0)
            {
                reader.Fail();
                break;
            }

            items.Add(new ShardItem(key, value.ToArray()));
            previous = key;
        }

        return items;
    }
}
