using Ambry.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public abstract partial class MetadataStoreBehaviour
{
    [Fact]
    public async Task Only_the_very_version_that_was_seen_is_exchanged()
    {
        var first = await CommitAsync("k", "same");
        var second = await CommitAsync("k", "same");
        (await ExchangeAsync("k", first.ReferenceId, null)).Error.ShouldBe(MetadataError.PreconditionFailed);
        (await ExchangeAsync("absent", first.ReferenceId, null)).Error.ShouldBe(MetadataError.NoSuchKey);
        var entry = _samples.Entry("new");

        var exchanged = await ExchangeAsync("k", second.ReferenceId, entry);
        var again = await ExchangeAsync("k", second.ReferenceId, entry);

        exchanged.Error.ShouldBe(MetadataError.None);
        exchanged.Entry!.Version.ShouldBeGreaterThan(second.Version);
        again.Entry!.Version.ShouldBe(exchanged.Entry.Version);
        (await DeletionsAsync()).ShouldBe([first.Handle.Id, second.Handle.Id], ignoreOrder: true);
        (await ExchangeAsync("k", entry.ReferenceId, null)).Entry!.ReferenceId.ShouldBe(entry.ReferenceId);
        (await FindAsync("k")).Error.ShouldBe(MetadataError.NoSuchKey);
    }

    [Fact]
    public async Task A_blob_that_was_taken_over_is_not_deleted()
    {
        var first = await CommitAsync("k");
        var entry = _samples.Entry("longer");

        (await ExchangeAsync("k", first.ReferenceId, entry, absorbs: true)).Error.ShouldBe(MetadataError.None);

        (await DeletionsAsync()).ShouldBeEmpty();
        (await Store.FindHoldsAsync(Bucket.Id, MetadataSamples.Key("k"), first.Handle.Id, Token)).Kind
            .ShouldBe(HoldKind.Free);
    }

    [Fact]
    public async Task A_blob_that_others_hold_is_not_taken_over()
    {
        var source = await CommitAsync("source");
        await CopyAsync("source", "copy");
        var copy = (await FindAsync("copy")).Entry!;
        foreach (var (key, entry) in new[] { ("source", source), ("copy", copy) })
        {
            (await ExchangeAsync(key, entry.ReferenceId, _samples.Entry(), absorbs: true)).Error
                .ShouldBe(MetadataError.Shared);
            (await ExchangeAsync(key, entry.ReferenceId, _samples.Entry())).Error.ShouldBe(MetadataError.None);
        }

        (await CollectGarbageAsync()).ShouldBe([source.Handle.Id]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_tags_are_those_that_are_kept_or_those_that_come(bool keepsTags)
    {
        var first = await CommitAsync("k");
        (await SetTagsAsync("k", null, [new("kept", "1")])).Error.ShouldBe(MetadataError.None);
        var entry = _samples.Entry("new") with { Tags = [new("come", "2")] };

        var exchanged = await ExchangeAsync("k", first.ReferenceId, entry, keepsTags: keepsTags);

        exchanged.Entry!.Tags.ShouldHaveSingleItem().Name.ShouldBe(keepsTags ? "kept" : "come");
        (await FindAsync("k")).Entry!.Tags.ShouldBe(exchanged.Entry.Tags);
    }

    [Fact]
    public async Task Once_versions_are_kept_nothing_is_exchanged()
    {
        var first = await CommitAsync("k");
        await SetModeAsync(VersioningMode.Enabled);

        (await ExchangeAsync("k", first.ReferenceId, _samples.Entry())).Error.ShouldBe(MetadataError.Busy);

        (await FindAsync("k")).Entry!.ReferenceId.ShouldBe(first.ReferenceId);
        (await DeletionsAsync()).ShouldBeEmpty();
        (await ExchangeAsync("k", first.ReferenceId, null)).Error.ShouldBe(MetadataError.None);
    }

    private ValueTask<ObjectResult> ExchangeAsync(
        string key, Guid present, ObjectVersion? entry, bool absorbs = false, bool keepsTags = false) =>
        Store.ExchangeObjectAsync(Bucket, MetadataSamples.Key(key), present, entry, absorbs, keepsTags, Token);
}
