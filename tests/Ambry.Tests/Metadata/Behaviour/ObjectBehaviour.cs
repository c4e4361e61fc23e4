using Ambry.Metadata;
using CsCheck;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>How every metadata store writes, exchanges and lists objects.</summary>
public abstract class ObjectBehaviour(StoreSource source) : MetadataStoreBehaviour(source)
{
    private static readonly byte[] ListedBytes = [0x00, 0x2F, 0x61, 0x62, 0xC3, 0xFF];

    private static readonly Gen<byte> ListedByte = Gen.Int[0, ListedBytes.Length - 1].Select(i => ListedBytes[i]);

    [Fact]
    public async Task A_committed_object_is_found_with_all_its_fields()
    {
        var version = Sample.FullVersion(Bucket);
        var committed = await Store.CommitObjectAsync(Bucket, MetadataSamples.Key("k"), version, default, Token);
        committed.Error.ShouldBe(MetadataError.None);
        committed.Version!.Number.ShouldNotBe(version.Number);

        var found = await Store.FindObjectAsync(Bucket, MetadataSamples.Key("k"), Token);

        Bytes(found.Version!).ShouldBe(Bytes(version with { Number = committed.Version.Number }));
        (await FindAsync("K")).Error.ShouldBe(MetadataError.NoSuchKey);
    }

    [Fact]
    public async Task Versions_of_a_name_rise_even_across_its_deletion()
    {
        var first = await CommitAsync("k");
        var second = await CommitAsync("k");
        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("k"), default, Token);
        var third = await CommitAsync("k");

        second.Number.ShouldBeGreaterThan(first.Number);
        third.Number.ShouldBeGreaterThan(second.Number);
    }

    [Fact]
    public async Task Conditions_are_decided_against_the_current_version()
    {
        await ExpectCommitAsync(new WriteCondition(IfMatch: "*"), MetadataError.NoSuchKey);
        await ExpectCommitAsync(new WriteCondition(IfMatch: "one"), MetadataError.NoSuchKey);
        await ExpectCommitAsync(new WriteCondition(IfNoneMatch: "*"), MetadataError.None, "one");
        await ExpectCommitAsync(new WriteCondition(IfNoneMatch: "*"), MetadataError.PreconditionFailed);
        await ExpectCommitAsync(new WriteCondition(IfNoneMatch: "one"), MetadataError.PreconditionFailed);
        await ExpectCommitAsync(new WriteCondition(IfMatch: "two"), MetadataError.PreconditionFailed);
        await ExpectCommitAsync(new WriteCondition(IfMatch: "one"), MetadataError.None, "two");
        await ExpectCommitAsync(new WriteCondition(IfMatch: "*", IfNoneMatch: "one"), MetadataError.None, "three");
        (await FindAsync("cond")).Version!.ETag.ShouldBe("three");
        var key = MetadataSamples.Key("cond");
        (await Store.DeleteObjectAsync(Bucket, key, new WriteCondition("x"), Token)).Error
            .ShouldBe(MetadataError.PreconditionFailed);
        (await Store.DeleteObjectAsync(Bucket, key, new WriteCondition("three"), Token)).Version!.ETag
            .ShouldBe("three");
        (await Store.DeleteObjectAsync(Bucket, key, default, Token)).Error.ShouldBe(MetadataError.NoSuchKey);
    }

    [Fact]
    public async Task Of_64_creators_exactly_one_wins()
    {
        var entries = Enumerable.Range(0, 64).Select(i => Sample.Version($"e{i}")).ToList();
        var results = await Task.WhenAll(entries.Select(version => Task.Run(async () => await Store.CommitObjectAsync(
            Bucket, MetadataSamples.Key("raced"), version, new WriteCondition(IfNoneMatch: "*"), Token))));

        results.Count(r => r.Error == MetadataError.None).ShouldBe(1);
        results.Count(r => r.Error == MetadataError.PreconditionFailed).ShouldBe(63);
        var winner = results.Single(r => r.Error == MetadataError.None).Version!;
        (await FindAsync("raced")).Version!.ReferenceId.ShouldBe(winner.ReferenceId);
        (await DeletionsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Overwriting_and_deleting_queue_the_displaced_blobs_once()
    {
        var first = await CommitAsync("k");
        var second = await CommitAsync("k");
        (await DeletionsAsync()).ShouldBe([first.Blob.Id]);

        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key("k"), default, Token);

        (await DeletionsAsync()).ShouldBe([first.Blob.Id, second.Blob.Id], ignoreOrder: true);
    }

    [Fact]
    public async Task The_same_commit_twice_does_not_displace_itself()
    {
        var version = Sample.Version();
        var key = MetadataSamples.Key("k");
        var first = await Store.CommitObjectAsync(Bucket, key, version, new WriteCondition(IfNoneMatch: "*"), Token);
        var again = await Store.CommitObjectAsync(Bucket, key, version, new WriteCondition(IfNoneMatch: "*"), Token);

        again.Error.ShouldBe(MetadataError.None);
        again.Version!.Number.ShouldBe(first.Version!.Number);
        (await DeletionsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Acknowledged_reclaim_items_are_gone_and_may_be_acknowledged_again()
    {
        for (int i = 0; i < 12; i++)
        {
            await CommitAsync("k");
        }

        var items = await QueueAsync();
        items.Count.ShouldBe(11);
        items.Select(item => item.Sequence).ShouldBeInOrder();
        int shard = items[0].Shard;
        (await Store.ReadGarbageQueueAsync(shard, 0, 3, Token)).ShouldBe(items.Take(3));
        (await Store.ReadGarbageQueueAsync(shard, items[2].Sequence, 3, Token)).ShouldBe(items.Skip(3).Take(3));
        (await Store.ReadGarbageQueueAsync(shard, items[^1].Sequence, 3, Token)).ShouldBeEmpty();
        (await Store.ReadGarbageQueueAsync(shard, ulong.MaxValue, 3, Token)).ShouldBeEmpty();

        ulong[] done = [.. items.Take(5).Select(item => item.Sequence)];
        (await Store.AcknowledgeGarbageAsync(shard, done, Token)).ShouldBe(MetadataError.None);
        (await Store.AcknowledgeGarbageAsync(shard, done, Token)).ShouldBe(MetadataError.None);

        (await QueueAsync()).ShouldBe(items.Skip(5));
    }

    [Fact]
    public async Task Only_the_very_version_that_was_seen_is_exchanged()
    {
        var first = await CommitAsync("k", "same");
        var second = await CommitAsync("k", "same");
        (await ExchangeAsync("k", first.ReferenceId, null)).Error.ShouldBe(MetadataError.PreconditionFailed);
        (await ExchangeAsync("absent", first.ReferenceId, null)).Error.ShouldBe(MetadataError.NoSuchKey);
        var version = Sample.Version("new");

        var exchanged = await ExchangeAsync("k", second.ReferenceId, version);
        var again = await ExchangeAsync("k", second.ReferenceId, version);

        exchanged.Error.ShouldBe(MetadataError.None);
        exchanged.Version!.Number.ShouldBeGreaterThan(second.Number);
        again.Version!.Number.ShouldBe(exchanged.Version.Number);
        (await DeletionsAsync()).ShouldBe([first.Blob.Id, second.Blob.Id], ignoreOrder: true);
        (await ExchangeAsync("k", version.ReferenceId, null)).Version!.ReferenceId.ShouldBe(version.ReferenceId);
        (await FindAsync("k")).Error.ShouldBe(MetadataError.NoSuchKey);
    }

    [Fact]
    public async Task A_blob_that_was_taken_over_is_not_deleted()
    {
        var first = await CommitAsync("k");
        var version = Sample.Version("longer");

        (await ExchangeAsync("k", first.ReferenceId, version, absorbs: true)).Error.ShouldBe(MetadataError.None);

        (await DeletionsAsync()).ShouldBeEmpty();
        (await Store.FindUseAsync(Bucket.Id, MetadataSamples.Key("k"), first.Blob.Id, Token)).Kind
            .ShouldBe(BlobUse.Free);
    }

    [Fact]
    public async Task A_blob_that_others_hold_is_not_taken_over()
    {
        var source = await CommitAsync("source");
        await CopyAsync("source", "copy");
        var copy = (await FindAsync("copy")).Version!;
        foreach (var (key, version) in new[] { ("source", source), ("copy", copy) })
        {
            (await ExchangeAsync(key, version.ReferenceId, Sample.Version(), absorbs: true)).Error
                .ShouldBe(MetadataError.Shared);
            (await ExchangeAsync(key, version.ReferenceId, Sample.Version())).Error.ShouldBe(MetadataError.None);
        }

        (await CollectGarbageAsync()).ShouldBe([source.Blob.Id]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_tags_are_those_that_are_kept_or_those_that_come(bool keepsTags)
    {
        var first = await CommitAsync("k");
        (await SetTagsAsync("k", null, [new("kept", "1")])).Error.ShouldBe(MetadataError.None);
        var version = Sample.Version("new") with { Tags = [new("come", "2")] };

        var exchanged = await ExchangeAsync("k", first.ReferenceId, version, keepsTags: keepsTags);

        exchanged.Version!.Tags.ShouldHaveSingleItem().Key.ShouldBe(keepsTags ? "kept" : "come");
        (await FindAsync("k")).Version!.Tags.ShouldBe(exchanged.Version.Tags);
    }

    [Fact]
    public async Task With_versioning_an_exchange_keeps_the_old_version()
    {
        var first = await CommitAsync("k");
        await SetModeAsync(VersioningMode.Enabled);

        var second = Sample.Version();
        (await ExchangeAsync("k", first.ReferenceId, second)).Error.ShouldBe(MetadataError.None);
        (await ExchangeAsync("k", first.ReferenceId, second)).Error.ShouldBe(MetadataError.None);
        (await ExchangeAsync("k", first.ReferenceId, Sample.Version())).Error
            .ShouldBe(MetadataError.PreconditionFailed);

        (await FindAsync("k")).Version!.ReferenceId.ShouldBe(second.ReferenceId);
        (await ExchangeAsync("k", second.ReferenceId, null)).Error.ShouldBe(MetadataError.Busy);
        (await DeletionsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Listings_equal_sorting_and_grouping()
    {
        var random = new Random(42);
        var names = Enumerable.Range(0, 150)
            .Select(_ => random.GetItems(ListedBytes, random.Next(1, 12)))
            .Select(Convert.ToHexString)
            .Distinct()
            .ToList();
        await Task.WhenAll(names.ConvertAll(name => Store.CommitObjectAsync(
            Bucket, new ObjectKey(Convert.FromHexString(name)), Sample.Version(), default, Token).AsTask()));
        names.Sort(StringComparer.Ordinal);
        var queries = Gen.Select(
            ListedByte.Array[0, 3], ListedByte.Array[0, 2], ListedByte.Array[0, 4], Gen.Int[0, 12]);

        await queries.SampleAsync(
            async (prefix, delimiter, after, max) =>
            {
                var query = new ListQuery(prefix, delimiter, after, max);
                var page = await Store.ListObjectsAsync(Bucket, query, Token);
                var expected = Model(names, prefix, delimiter, after);
                page.Items.Select(item => Convert.ToHexString(item.Key.Span) + (item.Version is null ? "+" : ""))
                    .ShouldBe(expected.Take(max));
                page.IsTruncated.ShouldBe(max > 0 && expected.Count > max);
            },
            iter: 300,
            threads: 1);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public async Task Pages_joined_by_their_last_item_are_the_whole_listing(string delimiter)
    {
        foreach (string key in new[] { "a", "a/", "a/1", "a/2", "ab", "b/1", "b/2", "c" })
        {
            await CommitAsync(key);
        }

        byte[] by = System.Text.Encoding.UTF8.GetBytes(delimiter);
        var whole = await Store.ListObjectsAsync(Bucket, new ListQuery(default, by, default, 1000), Token);
        var joined = new List<string>();
        ReadOnlyMemory<byte> after = default;
        bool isTruncated = true;
        while (isTruncated)
        {
            var page = await Store.ListObjectsAsync(Bucket, new ListQuery(default, by, after, 1), Token);
            joined.Add(Convert.ToHexString(page.Items.Single().Key.Span));
            after = page.Items[0].Key;
            isTruncated = page.IsTruncated;
        }

        joined.ShouldBe(whole.Items.Select(item => Convert.ToHexString(item.Key.Span)));
    }

    private async Task ExpectCommitAsync(WriteCondition condition, MetadataError expected, string etag = "other")
    {
        var result = await Store.CommitObjectAsync(
            Bucket, MetadataSamples.Key("cond"), Sample.Version(etag), condition, Token);
        result.Error.ShouldBe(expected);
        (result.Version is null).ShouldBe(expected != MetadataError.None);
    }

    private ValueTask<ObjectResult> ExchangeAsync(
        string key, Guid present, ObjectVersion? version, bool absorbs = false, bool keepsTags = false) =>
        Store.ExchangeObjectAsync(Bucket, MetadataSamples.Key(key), present, version, absorbs, keepsTags, Token);

    /// <summary>All items of a listing, sorted and grouped the plain way; names are hexadecimal, which sorts as the
    /// bytes do.</summary>
    private static List<string> Model(List<string> names, byte[] prefix, byte[] delimiter, byte[] after)
    {
        var items = new List<string>();
        string marker = Convert.ToHexString(after);
        foreach (string name in names)
        {
            if (Item(Convert.FromHexString(name), prefix, delimiter) is { } item
                && string.CompareOrdinal(item.TrimEnd('+'), marker) > 0
                && !items.Contains(item))
            {
                items.Add(item);
            }
        }

        return items;
    }

    private static string? Item(byte[] name, byte[] prefix, byte[] delimiter)
    {
        if (!name.AsSpan().StartsWith(prefix))
        {
            return null;
        }

        int at = delimiter.Length == 0 ? -1 : name.AsSpan(prefix.Length).IndexOf(delimiter);
        return at < 0
            ? Convert.ToHexString(name)
            : Convert.ToHexString(name, 0, prefix.Length + at + delimiter.Length) + "+";
    }
}
