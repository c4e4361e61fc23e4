using System.Buffers.Binary;
using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>The state, rows and readers of a shard's feed; docs/formats.md, "Metadata: change feed". Pure.</summary>
internal static class FeedCodec
{
    private const byte Version = 1;

    public static void Write(RecordWriter writer, FeedPosition position)
    {
        Span<byte> chain = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(chain, position.Chain);
        writer.Number(position.Sequence);
        writer.Stored(chain);
    }

    public static FeedPosition ReadPosition(ref RecordReader reader)
    {
        ulong sequence = (ulong)reader.NumberUpTo(long.MaxValue);
        _ = BinaryPrimitives.TryReadUInt64LittleEndian(reader.Rest, out ulong chain);
        reader.Skip(sizeof(ulong));
        return new FeedPosition(sequence, chain);
    }

    public static byte[] Encode(FeedState state)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer, state.Head);
        Write(writer, state.Tail);
        writer.Number(state.Count);
        writer.Number(state.StoredBytes);
        writer.Time(state.Time);
        return writer.Finish();
    }

    public static FeedState State(ReadOnlyMemory<byte> stored)
    {
        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        var state = new FeedState(
            ReadPosition(ref reader),
            ReadPosition(ref reader),
            reader.NumberUpTo(long.MaxValue),
            reader.NumberUpTo(long.MaxValue),
            reader.Time());
        return reader.AtEnd ? state : throw StoredValues.Corrupt("state of the feed");
    }

    public static void Write(RecordWriter writer, RowHead head)
    {
        writer.Byte(Version);
        Write(writer, head.Before);
        writer.Number(head.First);
        writer.Number(head.CountBefore);
        writer.Time(head.Time);
    }

    /// <summary>Leaves the reader at the first record.</summary>
    public static RowHead ReadRowHead(ref RecordReader reader)
    {
        reader.Version(Version);
        var head =
            new RowHead(ReadPosition(ref reader), reader.Number(), reader.NumberUpTo(long.MaxValue), reader.Time());
        return reader.Failed ? throw StoredValues.Corrupt("row of the feed") : head;
    }

    public static RowHead HeadOf(ReadOnlyMemory<byte> row)
    {
        var reader = new RecordReader(row.Span);
        return ReadRowHead(ref reader);
    }

    public static byte[] Encode(FeedReader named)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer, named);
        return writer.Finish();
    }

    public static FeedReader Reader(ReadOnlyMemory<byte> stored)
    {
        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        var named = ReadReader(ref reader);
        return reader.AtEnd ? named : throw StoredValues.Corrupt("reader of the feed");
    }

    public static void Write(RecordWriter writer, FeedReader named)
    {
        writer.Text(named.Name);
        Write(writer, named.Position);
        writer.Number(named.Generation);
        writer.Time(named.LeaseEnd);
        writer.Count(named.Overruns, int.MaxValue);
        writer.Bytes(named.Note.Span, FeedReader.NoteBytesMax);
    }

    public static FeedReader ReadReader(ref RecordReader reader) => new(reader.Text(), ReadPosition(ref reader))
    {
        Generation = reader.Number(),
        LeaseEnd = reader.Time(),
        Overruns = reader.Count(int.MaxValue),
        Note = reader.Bytes(FeedReader.NoteBytesMax).ToArray(),
    };
}
