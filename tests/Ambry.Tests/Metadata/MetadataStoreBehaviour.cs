using Ambry.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

/// <summary>What every mapping promises; run against each implementation.</summary>
/// <param name="samples">Seeds what is stored: tests that share a store must not give out an id twice.</param>
public abstract partial class MetadataStoreBehaviour(int samples = 20) : IAsyncLifetime
{
    private readonly MetadataSamples _samples = new(samples);

    private protected IMetadataStore Store { get; private set; } = null!;

    private protected BucketRecord Bucket { get; private set; } = null!;

    /// <summary>The settings of the mapping; of a store that keeps them elsewhere, to be overridden.</summary>
    private protected virtual ISystemSettings Settings => Store switch
    {
        ShardedMetadataStore sharded => sharded.Settings,
        ISystemSettings settings => settings,
        _ => throw new InvalidOperationException("The store does not say where its settings are."),
    };

    protected static CancellationToken Token => CancellationToken.None;

    /// <summary>How long a random sequence of changes is.</summary>
    protected virtual int RandomSteps => 400;

    public async Task InitializeAsync()
    {
        Store = await OpenAsync(new MetadataOptions { ShardCount = 4, LogSegmentBytes = 1 << 20 });
        Bucket = await CreateBucketAsync("bucket");
    }

    public async Task DisposeAsync() => await CloseAsync();

    protected abstract ValueTask<IMetadataStore> OpenAsync(MetadataOptions options);

    protected abstract ValueTask CloseAsync();

    private protected void UseStore(IMetadataStore store) => Store = store;

    [Fact]
    public async Task A_committed_object_is_found_with_all_its_fields()
    {
        var version = _samples.FullVersion(Bucket);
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
        var entries = Enumerable.Range(0, 64).Select(i => _samples.Version($"e{i}")).ToList();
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
        var version = _samples.Version();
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

    private protected static byte[] Bytes(ObjectVersion version) => Ambry.Metadata.Codec.VersionCodec.Encode(version);

    private protected async Task<BucketRecord> CreateBucketAsync(string name, int shardCount = 0)
    {
        var result = await Store.CreateBucketAsync(name, "owner", "region", shardCount, MetadataSamples.Time, Token);
        result.Error.ShouldBe(MetadataError.None);
        return result.Bucket!;
    }

    private protected async Task<ObjectVersion> CommitAsync(string key, string etag = "e", BlobReference? blob = null)
    {
        var result = await Store.CommitObjectAsync(
            Bucket, MetadataSamples.Key(key), _samples.Version(etag, blob), default, Token);
        result.Error.ShouldBe(MetadataError.None);
        return result.Version!;
    }

    private protected ValueTask<ObjectResult> FindAsync(string key) =>
        Store.FindObjectAsync(Bucket, MetadataSamples.Key(key), Token);

    private protected async Task<List<GarbageItem>> QueueAsync()
    {
        var all = new List<GarbageItem>();
        for (int shard = 0; shard < Store.ShardCount; shard++)
        {
            all.AddRange(await Store.ReadGarbageQueueAsync(shard, 0, 10_000, Token));
        }

        return all;
    }

    private protected async Task<List<Ambry.Protocol.BlobId>> DeletionsAsync() =>
        [.. (await QueueAsync()).Where(item => item.DeleteBlob is not null).Select(item => item.DeleteBlob!.Value)];

    private async Task ExpectCommitAsync(WriteCondition condition, MetadataError expected, string etag = "other")
    {
        var result = await Store.CommitObjectAsync(
            Bucket, MetadataSamples.Key("cond"), _samples.Version(etag), condition, Token);
        result.Error.ShouldBe(expected);
        (result.Version is null).ShouldBe(expected != MetadataError.None);
    }
}
