using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Feed;

public sealed class FeedCursorTests : FeedTest
{
    [Fact]
    public async Task Every_cursor_gets_all_later_records_or_expires_after_every_trim()
    {
        const int Rows = 5;
        var state = new MemoryShardState(isDurable: true);
        var machine = new ShardMachine(state, new BucketCache());
        await ApplyAsync(new EnableFeedCommand(7, MetadataSamples.Time));
        for (int row = 1; row <= Rows; row++)
        {
            var context = new ChangeContext(new(ChangeCause.Put), MetadataSamples.Time.AddSeconds(row), "", false);
            var command = new RecordBlobCommand(RecordKind.Blob, context, MetadataSamples.Key("id"), row);
            await ApplyAsync(command, command, command);
        }

        var start = new FeedPosition(0, 7);
        FeedPosition[] all = [start, .. (await PageAsync(start)).Records.Select(record => record.Position)];
        all.Length.ShouldBe(1 + (3 * Rows));
        for (int trimmed = 0; trimmed <= Rows; trimmed++)
        {
            await ApplyAsync(new TrimFeedCommand(MetadataSamples.Time.AddSeconds(trimmed + 1), long.MaxValue));
            for (int at = 0; at < all.Length; at++)
            {
                bool isKept = at >= 3 * trimmed;
                var page = await PageAsync(all[at]);
                page.Fault.ShouldBe(isKept ? CursorFault.None : CursorFault.Expired, $"{at} after {trimmed} rows");
                page.Records.Select(record => record.Position).ShouldBe(all.Skip(isKept ? at + 1 : all.Length));
                (await PageAsync(all[at] with { Chain = ~all[at].Chain })).Fault
                    .ShouldBe(isKept ? CursorFault.Diverged : CursorFault.Expired);
            }
        }

        async Task ApplyAsync(params Command[] commands) => await machine.ApplyAsync(
            state.AppliedIndex + 1,
            BatchCodec.Encode([.. commands.Select(one => (ReadOnlyMemory<byte>)CommandCodec.Encode(one))]),
            Token);

        async Task<FeedPage> PageAsync(FeedPosition after) =>
            FeedRows.ToPage(0, after, await FeedQueries.AnswerAsync(state, new FeedQuery(after.Sequence, 0), Token));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_cursor_of_another_store_diverges(int shards)
    {
        await using var other = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = shards });
        await other.Feed.EnableAsync(Token);
        var foreign = await other.Feed.GetHeadAsync(Token);

        var fault = await Should.ThrowAsync<FeedCursorException>(() => Feed.CheckAsync(foreign, Token).AsTask());

        (fault.Fault, fault.Fresh.Positions[0]).ShouldBe((CursorFault.Diverged, await HeadAsync()));
    }

    [Fact]
    public async Task A_restore_continues_earlier_cursors_with_its_record_and_ends_later_ones()
    {
        await using var store = await BackupTesting.OpenAsync(new SimDisk(), shards: 1);
        await store.Feed.EnableAsync(Token);
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        var within = (await store.Feed.GetHeadAsync(Token)).Positions[0];
        byte[] backup = await BackupTesting.BackupAsync(store);
        await BackupTesting.CommitAsync(store, bucket, MetadataSamples.Key("lost"), Sample.Version());
        var later = (await store.Feed.GetHeadAsync(Token)).Positions[0];

        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, backup);
        await using var restored = await BackupTesting.OpenAsync(disk, shards: 1);
        await BackupTesting.CommitAsync(restored, bucket, MetadataSamples.Key("new"), Sample.Version());

        var records = (await restored.Feed.ReadAsync(0, within, false, Token)).Records;
        records.Select(record => record.Kind).ShouldBe([RecordKind.Restored, RecordKind.Added]);
        records[0].Position.Sequence.ShouldBeGreaterThan(later.Sequence);
        records[1].Position.Sequence.ShouldBe(records[0].Position.Sequence + 1);
        (await restored.Feed.ReadAsync(0, later, false, Token)).Fault.ShouldBe(CursorFault.Diverged);
        (await restored.Feed.MeasureAsync(0, within.Sequence, Token)).Records.ShouldBe(2L);
    }

    [Fact]
    public async Task Seeking_and_measuring_are_exact_at_every_position()
    {
        var positions = await FillAsync(6);
        for (int at = 0; at <= 6; at++)
        {
            var next = MetadataSamples.Time.AddSeconds(at + 1);
            (await Feed.SeekAsync(next, Token)).Positions[0].ShouldBe(positions[at]);
            var backlog = await Feed.MeasureAsync(0, positions[at].Sequence, Token);
            backlog.Records.ShouldBe(6L - at);
            backlog.Oldest.ShouldBe(at < 6 ? next : (DateTimeOffset?)null);
        }

        await TrimAsync();
        (await Feed.SeekAsync(MetadataSamples.Time, Token)).Positions[0].ShouldBe(positions[^1]);
        (await Feed.MeasureAsync(0, null, Token)).ShouldBe(new FeedBacklog(0, 0, null));
    }

    [Fact]
    public async Task A_waiting_read_wakes_for_a_record_while_its_clock_stands_still()
    {
        var state = new MemoryShardState(isDurable: true);
        var machine = new ShardMachine(state, new BucketCache());
        var head = await HeadAsync();

        // The store answers the reads, and a second machine gives the signal, so the order is fixed.
        var read = FeedQueries.WaitAsync(Sharded.Shards[0], machine, new(head.Sequence, 1000), Time, Token).AsTask();
        await CommitAsync("k");
        read.IsCompleted.ShouldBeFalse();
        Command[] commands =
        [
            new EnableFeedCommand(7, MetadataSamples.Time),
            new CommitObjectCommand(Bucket.Id, MetadataSamples.Key("k"), Sample.Version(), default),
        ];
        await machine.ApplyAsync(
            1, BatchCodec.Encode([.. commands.Select(one => (ReadOnlyMemory<byte>)CommandCodec.Encode(one))]), Token);

        var answer = await read.WaitAsync(MetadataCluster.Patience);
        FeedRows.ToPage(0, head, answer).Records.ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData("", "", true)]
    [InlineData("\uFEFF", "\r\n", true)]
    [InlineData(" ", "\n", true)]
    [InlineData("", "AAAA", false)]
    [InlineData("\"", "\"", false)]
    [InlineData("é", "", false)]
    public void A_cursor_is_read_from_a_text_file_but_not_from_other_text(string before, string after, bool isValid)
    {
        string text = new FeedCursor([new FeedPosition(1, ulong.MaxValue), new FeedPosition(1UL << 60, 2)]).ToString();

        (FeedCursor.TryParse(before + text + after)?.ToString()).ShouldBe(isValid ? text : null);
        for (int length = 0; length < text.Length; length++)
        {
            FeedCursor.TryParse(text[..length]).ShouldBeNull($"{length} characters");
        }
    }
}
