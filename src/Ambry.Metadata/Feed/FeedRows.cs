using Ambry.Metadata.Codec;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Feed;

/// <summary>Turns the rows of a shard into records, and checks that they continue a position. Pure.</summary>
internal static class FeedRows
{
    /// <summary>The position after the last record of a row.</summary>
    public static FeedPosition EndOf(ReadOnlyMemory<byte> row)
    {
        var reader = new RecordReader(row.Span);
        var head = FeedCodec.ReadRowHead(ref reader);
        var position = head.Before;
        for (ulong sequence = head.First; reader.Remaining > 0; sequence++)
        {
            position = position.Then(sequence, reader.Bytes(FeedRecordCodec.BytesMax));
        }

        return position;
    }

    /// <summary>Never skips: a record is returned only if the chain leads from the position to it.</summary>
    /// <param name="answer">Of a <see cref="FeedQuery"/> after that position.</param>
    public static FeedPage ToPage(int shard, FeedPosition after, ShardPage answer)
    {
        var state = FeedCodec.State(answer.Rows[0].Value!.Value);
        List<FeedRecord> records = [];
        var position = after;
        for (int i = 1; i < answer.Rows.Count && TryContinue(
            answer.Rows[i].Value!.Value, shard, position, records); i++)
        {
            position = records[^1].Position;
        }

        var fault = records.Count > 0 || after == state.Head ? CursorFault.None
            : after.Sequence < state.Tail.Sequence ? CursorFault.Expired
            : CursorFault.Diverged;
        return new FeedPage(fault, records, state.Head, state.Tail);
    }

    /// <summary>Adds the row's records after a position. Returns false if none follows that position.</summary>
    private static bool TryContinue(ReadOnlyMemory<byte> row, int shard, FeedPosition after, List<FeedRecord> records)
    {
        var reader = new RecordReader(row.Span);
        var head = FeedCodec.ReadRowHead(ref reader);
        var position = head.Before;
        bool isFound = false;
        for (ulong sequence = head.First; reader.Remaining > 0; sequence++)
        {
            isFound |= position == after;
            var bytes = reader.Bytes(FeedRecordCodec.BytesMax);
            position = position.Then(sequence, bytes);
            if (isFound)
            {
                records.Add(FeedRecordCodec.Decode(bytes, shard, position));
            }
        }

        return isFound;
    }
}
