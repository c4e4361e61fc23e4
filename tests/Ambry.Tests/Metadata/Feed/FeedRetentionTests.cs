using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Feed;

public sealed class FeedRetentionTests : FeedTest
{
    [Fact]
    public async Task Only_the_newest_generation_changes_a_reader()
    {
        var positions = await FillAsync(2);
        var created = new FeedReader("hook", positions[0]);
        (await Feed.Readers.AdvanceAsync(0, created, Token)).ShouldBeFalse();
        var first = (await Feed.Readers.TakeAsync(0, created, Token))!;
        var second = (await Feed.Readers.TakeAsync(0, first, Token))!;

        (await Feed.Readers.AdvanceAsync(0, second with { Position = positions[1] }, Token)).ShouldBeTrue();
        (await Feed.Readers.AdvanceAsync(0, first with { Position = positions[2] }, Token)).ShouldBeFalse();
        (await Feed.Readers.TakeAsync(0, first, Token)).ShouldBeNull();
        await Feed.Readers.RewindAsync("hook", new FeedCursor([positions[2]]), Token);

        (await Feed.Readers.FindAsync(0, "hook", Token))!.Position.ShouldBe(positions[1]);
        (await Feed.Readers.AdvanceAsync(0, second, Token)).ShouldBeFalse();
    }

    [Fact]
    public async Task A_reader_holds_back_trims_until_it_is_removed()
    {
        var positions = await FillAsync(4);
        await Feed.Readers.EnsureAsync("hook", new FeedCursor([positions[2]]), Token);

        await TrimAsync();
        (await Feed.GetTailAsync(Token)).Positions[0].ShouldBe(positions[2]);
        (await TrimAsync()).ShouldBe(0);

        await Feed.Readers.RemoveAsync("hook", Token);
        (await TrimAsync()).ShouldBe(2);
    }

    [Fact]
    public async Task The_size_limit_overtakes_a_reader_which_then_expires()
    {
        var positions = await FillAsync(8);
        await Feed.Readers.EnsureAsync("hook", new FeedCursor([positions[0]]), Token);
        long half = (await Feed.MeasureAsync(0, null, Token)).StoredBytes / 2;

        await TrimAsync(half);

        (await Feed.MeasureAsync(0, null, Token)).StoredBytes.ShouldBeInRange(1L, half);
        (await ReadAsync(positions[0])).Fault.ShouldBe(CursorFault.Expired);
    }

    [Fact]
    public async Task A_shard_has_at_most_64_readers()
    {
        var head = await Feed.GetHeadAsync(Token);
        for (int i = 0; i < FeedReader.CountMax; i++)
        {
            await Feed.Readers.EnsureAsync($"r{i}", head, Token);
        }

        await Should.ThrowAsync<IOException>(() => Feed.Readers.EnsureAsync("more", head, Token).AsTask());
        var readers = await Feed.Readers.ListAsync(0, Token);
        readers.Count.ShouldBe(64);
        (await Feed.Readers.TakeAsync(0, readers[0], Token)).ShouldNotBeNull();
    }

    [Fact]
    public async Task The_rules_of_a_deleted_bucket_stay_as_long_as_its_records()
    {
        byte[] rules = [1, 2];
        var bucket = (await Store.SetBucketSettingAsync(Bucket, BucketSettings.Notification, rules, Token)).Bucket!;
        (await Store.DeleteBucketAsync(bucket, Token)).ShouldBe(MetadataError.None);

        await Feed.DeletedBuckets.ForgetAsync(await Feed.GetTailAsync(Token), Token);
        var kept = (await Feed.DeletedBuckets.FindAsync(bucket.Id, Token)).ShouldNotBeNull();
        (kept.Name, kept.Owner).ShouldBe(("bucket", "owner"));
        kept.Rules.ToArray().ShouldBe(rules);

        await TrimAsync(bytesMax: 0);
        await Feed.DeletedBuckets.ForgetAsync(await Feed.GetTailAsync(Token), Token);
        (await Feed.DeletedBuckets.FindAsync(bucket.Id, Token)).ShouldBeNull();
    }
}
