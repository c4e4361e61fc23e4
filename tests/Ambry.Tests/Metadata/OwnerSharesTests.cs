using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

/// <summary>What one owner may have of the memory of every process.</summary>
public sealed class OwnerSharesTests : IAsyncDisposable
{
    private const string Owner = "owner";
    private static readonly CancellationToken Token = CancellationToken.None;

    private readonly InMemoryMetadataStore _store = InMemoryMetadataStore.Create(
        new MetadataOptions { Limits = new BucketLimits { BucketsPerOwner = 3, DocumentBytesPerOwner = 1_000 } });

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task An_owner_has_so_many_buckets_and_others_have_their_own()
    {
        for (int i = 0; i < 3; i++)
        {
            (await CreateAsync($"b{i}")).Error.ShouldBe(MetadataError.None);
        }

        (await CreateAsync("b3")).Error.ShouldBe(MetadataError.TooManyBuckets);
        (await CreateAsync("b2")).Error.ShouldBe(MetadataError.BucketExists);
        (await CreateAsync("b3", "other")).Error.ShouldBe(MetadataError.None);

        var found = await _store.FindBucketAsync("b0", Token);
        (await _store.DeleteBucketAsync(found!, Token)).ShouldBe(MetadataError.None);
        (await CreateAsync("b4")).Error.ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task Those_that_come_together_are_counted_too()
    {
        var results = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => CreateAsync($"b{i}").AsTask()));
        results.Count(result => result.Error == MetadataError.None).ShouldBe(3);
        results.Count(result => result.Error == MetadataError.TooManyBuckets).ShouldBe(17);
    }

    [Fact]
    public async Task Documents_of_all_buckets_count_together_and_who_has_too_much_can_still_work()
    {
        var (one, two) = ((await CreateAsync("one")).Bucket!, (await CreateAsync("two")).Bucket!);
        (await SetAsync(one, "cors", 600)).ShouldBe(MetadataError.None);
        (await SetAsync(two, "cors", 600)).ShouldBe(MetadataError.TooLarge);
        (await SetAsync(two, "cors", 400)).ShouldBe(MetadataError.None);
        (await SetAsync(two, "tagging", 100)).ShouldBe(MetadataError.TooLarge);
        (await SetAsync(one, BucketSettings.Versioning, 7)).ShouldBe(MetadataError.None);
        (await SetAsync(one, "cors", 600)).ShouldBe(MetadataError.None);
        (await SetAsync(one, "cors", null)).ShouldBe(MetadataError.None);
        (await SetAsync(two, "tagging", 100)).ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task A_document_is_read_when_it_is_wanted()
    {
        var bucket = (await CreateAsync("one")).Bucket!;
        await SetAsync(bucket, "cors", 500);
        var found = (await _store.FindBucketAsync("one", Token))!;
        found.Settings.ShouldBeEmpty();
        found.Documents.Keys.ShouldBe(["cors"]);
        var text = await _store.FindBucketSettingAsync(found, "cors", Token);
        text!.Value.Length.ShouldBe(500);
        (await _store.FindBucketSettingAsync(found, "cors", Token)).ShouldBe(text);

        await SetAsync(bucket, "cors", 400);
        var newer = (await _store.FindBucketAsync("one", Token))!;
        (await _store.FindBucketSettingAsync(newer, "cors", Token))!.Value.Length.ShouldBe(400);
        await SetAsync(bucket, "cors", null);
        (await _store.FindBucketSettingAsync(newer, "policy", Token)).ShouldBeNull();
        newer = (await _store.FindBucketAsync("one", Token))!;
        (await _store.FindBucketSettingAsync(newer, "cors", Token)).ShouldBeNull();
    }

    private ValueTask<BucketResult> CreateAsync(string name, string owner = Owner) =>
        _store.CreateBucketAsync(name, owner, "region", shardCount: 0, MetadataSamples.Time, Token);

    private async Task<MetadataError> SetAsync(BucketRecord bucket, string name, int? length) =>
        (await _store.SetBucketSettingAsync(
            bucket, name, length is { } bytes ? new byte[bytes] : (ReadOnlyMemory<byte>?)null, Token)).Error;
}
