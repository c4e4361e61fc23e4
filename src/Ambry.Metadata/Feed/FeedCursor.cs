using System.Buffers.Text;
using System.Collections.Immutable;
using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>A reader's position in every shard. Its text is opaque to clients. Immutable.</summary>
public sealed class FeedCursor(ImmutableArray<FeedPosition> positions)
{
    private const byte Version = 1;

    public ImmutableArray<FeedPosition> Positions => positions;

    /// <summary>Returns null for a text that is no cursor.</summary>
    public static FeedCursor? TryParse(string text)
    {
        var encoded = text.AsSpan().TrimStart('\uFEFF').Trim();
        if (!Base64Url.IsValid(encoded))
        {
            return null;
        }

        var reader = new RecordReader(Base64Url.DecodeFromChars(encoded));
        reader.Version(Version);
        var read = new FeedPosition[reader.Count(SlotMap.Slots)];
        for (int shard = 0; shard < read.Length; shard++)
        {
            read[shard] = FeedCodec.ReadPosition(ref reader);
        }

        return reader.AtEnd ? new FeedCursor([.. read]) : null;
    }

    public FeedCursor With(int shard, FeedPosition position) => new(positions.SetItem(shard, position));

    /// <summary>Whether a record lies at or before this cursor.</summary>
    public bool Covers(FeedRecord record) => record.Position.Sequence <= positions[record.Shard].Sequence;

    /// <summary>Whether this cursor has reached the other one in every shard.</summary>
    public bool Covers(FeedCursor other) =>
        positions.Zip(other.Positions).All(pair => pair.First.Sequence >= pair.Second.Sequence);

    public override string ToString()
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Count(positions.Length, SlotMap.Slots);
        foreach (var position in positions)
        {
            FeedCodec.Write(writer, position);
        }

        return Base64Url.EncodeToString(writer.Finish());
    }
}
