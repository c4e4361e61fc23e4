using Ambry.Metadata.Codec;
using Ambry.Metadata.Search;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Encodes the step of a search; docs/formats.md, "Metadata: requests between nodes". Pure.</summary>
internal static class SearchQueryCodec
{
    public static void Write(RecordWriter writer, SearchQuery query)
    {
        var (step, filter) = (query.Step, query.Step.Filter);
        writer.Number((long)query.Owner.Value);
        writer.Bytes(step.Prefix.Span, ObjectKey.MaxBytes);
        writer.Bytes(step.After.Span, ObjectKey.MaxBytes);
        writer.Text(filter.Name);
        writer.Number(filter.SizeMin);
        writer.Number(filter.SizeMax);
        writer.Number(filter.Since.UtcTicks);
        writer.Number(filter.Until.UtcTicks);
        writer.Text(filter.Type);
        WriteTexts(writer, filter.Tags);
        WriteTexts(writer, filter.UserMetadata);
        writer.Count((int)step.Order, (int)SearchOrder.Smallest);
        writer.Count(step.Limit, int.MaxValue);
        writer.Bool(step.Defers);
        writer.Bytes(query.Through.Span, ObjectKey.MaxBytes);
        writer.Count(query.Rows, ShardSearch.RowsMax);
    }

    public static SearchQuery Read(ref RecordReader reader)
    {
        var owner = BucketCodec.ReadId(ref reader);
        var (prefix, after) = (ReadKey(ref reader), ReadKey(ref reader));
        var filter = new ObjectFilter
        {
            Name = reader.Text(),
            SizeMin = reader.NumberUpTo(long.MaxValue),
            SizeMax = reader.NumberUpTo(long.MaxValue),
            Since = ReadTime(ref reader),
            Until = ReadTime(ref reader),
            Type = reader.Text(),
            Tags = ReadTexts(ref reader),
            UserMetadata = ReadTexts(ref reader),
        };
        var order = (SearchOrder)reader.Count((int)SearchOrder.Smallest);
        var step = new SearchStep(prefix, after, filter, order, reader.Count(int.MaxValue)) { Defers = reader.Bool() };
        var query = new SearchQuery(owner, step, ReadKey(ref reader), reader.Count(ShardSearch.RowsMax));
        if (query.Rows == 0 || !filter.IsInBounds || !(query.Through.IsEmpty || query.Through.Span.StartsWith(prefix)))
        {
            reader.Fail();
        }

        return query;
    }

    private static byte[] ReadKey(ref RecordReader reader) => reader.Bytes(ObjectKey.MaxBytes).ToArray();

    private static DateTimeOffset ReadTime(ref RecordReader reader) =>
        new(reader.NumberUpTo(DateTimeOffset.MaxValue.UtcTicks), TimeSpan.Zero);

    private static void WriteTexts(RecordWriter writer, IReadOnlyList<string> texts)
    {
        writer.Count(texts.Count, ObjectFilter.PairsMax);
        foreach (string text in texts)
        {
            writer.Text(text);
        }
    }

    private static string[] ReadTexts(ref RecordReader reader)
    {
        string[] texts = new string[reader.Count(ObjectFilter.PairsMax)];
        for (int i = 0; i < texts.Length; i++)
        {
            texts[i] = reader.Text();
        }

        return texts;
    }
}
