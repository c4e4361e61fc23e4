using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Replication;
using Ambry.Metadata.Feed;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Feed;

public sealed class QueueNoteTests
{
    private static readonly FeedPosition Read = new(1_000_000, 7);

    [Fact]
    public void A_full_queue_fits_into_a_note_beside_the_scans()
    {
        var queue = QueueNote.Of([.. Enumerable.Range(1, 10_000).Select(Failed)], Read, isOutage: true);
        var scans = Enumerable.Range(0, ScanProgress.StoredMax)
            .Select(bucket => new BucketScan((uint)bucket, ulong.MaxValue, DateTimeOffset.MaxValue, null));

        var note = queue.AddTo(new ScanProgress(default, [.. scans], null).Encode());

        QueueNote.Of(new FeedReader("hook", queue.From) { Note = note }).ListEntries().Select(entry => entry.Sequence)
            .ShouldBe(Enumerable.Range(1, 10_000).Select(number => 100 * (ulong)number));
        ScanProgress.Parse(note, Guid.Empty).Done.Count.ShouldBe(ScanProgress.StoredMax);
    }

    [Fact]
    public void The_reader_stays_before_the_oldest_item_and_a_replay_by_an_earlier_release_voids_the_note()
    {
        var queue = QueueNote.Of([Failed(5), Failed(3)], Read, isOutage: false);
        var rewound = new FeedReader("hook", new(10, 0)) { Note = queue.AddTo(default) };

        queue.From.Sequence.ShouldBe(299UL);
        QueueNote.Of(rewound).Read.ShouldBe(rewound.Position);
    }

    private static EventItem Failed(int number)
    {
        var position = new FeedPosition(100 * (ulong)number, 0);
        var record = new FeedRecord(RecordKind.Added, new(ChangeCause.Put), default) { Position = position };
        return new EventItem(null!, null!, record, "bucket", null!)
        {
            Before = position with { Sequence = position.Sequence - 1 },
            Cause = $"{number}".PadRight(300, 'ü'),
        };
    }
}
