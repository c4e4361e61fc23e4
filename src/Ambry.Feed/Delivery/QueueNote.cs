using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Delivery;

/// <summary>
/// The stored form of a <see cref="DeliveryQueue"/>, inside its reader's note. Layout: docs/formats.md, "Targets". A
/// worker that ignores it repeats the records after the reader's position, and so loses none. Immutable.
/// </summary>
/// <param name="From">The reader's position. The note counts for nothing at another one.</param>
/// <param name="Read">All records up to here are done, except those of the entries.</param>
/// <param name="Packed">Two numbers for each entry.</param>
/// <param name="Scanned">The first failing items that have no record.</param>
/// <param name="Backlog">The unfinished records, without those that the target has refused singly.</param>
internal sealed record QueueNote(
    FeedPosition From,
    FeedPosition Read,
    long[] Packed,
    string[] Causes,
    ScannedFailure[] Scanned,
    int Retrying,
    int Recorded,
    int Backlog,
    DateTimeOffset? Oldest)
{
    private const string Member = "Queue";
    private const int CausesMax = 16;
    private const int ScannedMax = 8;

    public static QueueNote Of(TargetItem[] items, FeedPosition read, bool isOutage)
    {
        TargetItem[] ofRecords =
        [
            .. items.Where(item => item.Record is not null).OrderBy(item => item.Record!.Position.Sequence)
                .DistinctBy(item => item.Record!.Position),
        ];
        TargetItem[] retrying = [.. items.Where(item => item is { Cause: not null, IsRecorded: false })];
        TargetItem[] backlog = [.. ofRecords.Where(item => isOutage || !item.IsRecorded)];
        return new QueueNote(
            ofRecords.FirstOrDefault()?.Before ?? read,
            read,
            [],
            [.. ofRecords.Select(item => item.Cause).OfType<string>().Distinct().Take(CausesMax)],
            [
                .. retrying.Where(item => item.Record is null).Take(ScannedMax)
                    .Select(item => new ScannedFailure(item.Id.Bucket.Value, item.Id.Key.Bytes.ToArray(), item.Cause!)),
            ],
            retrying.Length,
            items.Count(item => item is { Cause: not null, IsRecorded: true }),
            backlog.Length,
            backlog.FirstOrDefault()?.Record!.Time)
            .With(ofRecords.Select(one => new QueueEntry(one.Record!.Position.Sequence, one.Cause, one.IsRecorded)));
    }

    public static QueueNote Of(FeedReader reader) =>
        !reader.Note.IsEmpty && JsonNode.Parse(reader.Note.Span)![Member].Deserialize<QueueNote>() is { } note
        && note.From == reader.Position
            ? note
            : Of([], reader.Position, isOutage: false);

    public IEnumerable<QueueEntry> ListEntries()
    {
        ulong sequence = From.Sequence;
        for (int at = 0; at < Packed.Length; at += 2)
        {
            int cause = (int)Math.Abs(Packed[at + 1]);
            yield return new QueueEntry(
                sequence += (ulong)Packed[at],
                cause == 0 ? null : Causes.ElementAtOrDefault(cause - 1) ?? "the log has the cause",
                IsRecorded: Packed[at + 1] < 0);
        }
    }

    /// <summary>Returns the note without these records, which are then never sent.</summary>
    public QueueNote Without(IReadOnlySet<ulong> sequences)
    {
        var byFate = ListEntries().ToLookup(entry => sequences.Contains(entry.Sequence));
        return With(byFate[false]) with
        {
            Retrying = Retrying - byFate[true].Count(entry => entry is { Cause: not null, IsRecorded: false }),
            Recorded = Recorded - byFate[true].Count(entry => entry.IsRecorded),
        };
    }

    /// <param name="note">The consumer's.</param>
    public ReadOnlyMemory<byte> AddTo(ReadOnlyMemory<byte> note)
    {
        if (From == Read && Retrying + Recorded == 0)
        {
            return note;
        }

        JsonNode whole = note.IsEmpty ? new JsonObject() : JsonNode.Parse(note.Span)!;
        whole[Member] = JsonSerializer.SerializeToNode(this);

        // Without its queue, a note only causes duplicates.
        return JsonSerializer.SerializeToUtf8Bytes(whole) is { Length: <= FeedReader.NoteBytesMax } both ? both : note;
    }

    private QueueNote With(IEnumerable<QueueEntry> entries)
    {
        var (packed, last) = (new List<long>(), From.Sequence);
        foreach (var (sequence, text, isRecorded) in entries)
        {
            int cause = text is null ? 0 : Causes.TakeWhile(one => one != text).Count() + 1;
            packed.AddRange((long)(sequence - last), isRecorded ? -cause : cause);
            last = sequence;
        }

        return this with { Packed = [.. packed] };
    }
}

/// <param name="Cause">Null unless the record's item has failed.</param>
/// <param name="IsRecorded">See <see cref="TargetItem.IsRecorded"/>.</param>
internal readonly record struct QueueEntry(ulong Sequence, string? Cause, bool IsRecorded);

internal sealed record ScannedFailure(uint Bucket, byte[] Key, string Cause);
