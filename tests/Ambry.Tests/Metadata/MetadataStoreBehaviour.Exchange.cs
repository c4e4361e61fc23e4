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
        var version = _samples.Version("new");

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
        var version = _samples.Version("longer");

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
            (await ExchangeAsync(key, version.ReferenceId, _samples.Version(), absorbs: true)).Error
                .ShouldBe(MetadataError.Shared);
            (await ExchangeAsync(key, version.ReferenceId, _samples.Version())).Error.ShouldBe(MetadataError.None);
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
        var version = _samples.Version("new") with { Tags = [new("come", "2")] };

        var exchanged = await ExchangeAsync("k", first.ReferenceId, version, keepsTags: keepsTags);

        exchanged.Version!.Tags.ShouldHaveSingleItem().Key.ShouldBe(keepsTags ? "kept" : "come");
        (await FindAsync("k")).Version!.Tags.ShouldBe(exchanged.Version.Tags);
    }

    [Fact]
    public async Task Once_versions_are_kept_nothing_is_exchanged()
    {
        var first = await CommitAsync("k");
        await SetModeAsync(VersioningMode.Enabled);

        (await ExchangeAsync("k", first.ReferenceId, _samples.Version())).Error.ShouldBe(MetadataError.Busy);

        (await FindAsync("k")).Version!.ReferenceId.ShouldBe(first.ReferenceId);
        (await DeletionsAsync()).ShouldBeEmpty();
        (await ExchangeAsync("k", first.ReferenceId, null)).Error.ShouldBe(MetadataError.None);
    }

    private ValueTask<ObjectResult> ExchangeAsync(
        string key, Guid present, ObjectVersion? version, bool absorbs = false, bool keepsTags = false) =>
        Store.ExchangeObjectAsync(Bucket, MetadataSamples.Key(key), present, version, absorbs, keepsTags, Token);
}
