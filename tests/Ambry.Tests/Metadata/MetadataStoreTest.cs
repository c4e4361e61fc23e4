using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

/// <summary>A test with an open store and a bucket in it.</summary>
/// <param name="samples">Seeds what is stored: tests that share a store must not give out an id twice.</param>
public abstract class MetadataStoreTest(int samples = 20) : IAsyncLifetime
{
    private protected MetadataSamples Sample { get; } = new(samples);

    private protected IMetadataStore Store { get; private set; } = null!;

    private protected BucketRecord Bucket { get; private set; } = null!;

    /// <summary>The settings of the store.</summary>
    private protected virtual ISystemSettings Settings => Store switch
    {
        ShardedMetadataStore sharded => sharded.Settings,
        ModelMetadataStore model => model.Settings,
        _ => throw new InvalidOperationException("The store does not say where its settings are."),
    };

    protected static CancellationToken Token => CancellationToken.None;

    public async Task InitializeAsync()
    {
        Store = await OpenAsync(new MetadataOptions { ShardCount = 4, LogSegmentBytes = 1 << 20 });
        Bucket = await CreateBucketAsync("bucket");
    }

    public async Task DisposeAsync() => await CloseAsync();

    protected abstract ValueTask<IMetadataStore> OpenAsync(MetadataOptions options);

    protected abstract ValueTask CloseAsync();

    private protected void UseStore(IMetadataStore store) => Store = store;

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
            Bucket, MetadataSamples.Key(key), Sample.Version(etag, blob), default, Token);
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

    private protected async Task CopyAsync(string from, string to, bool isRefused = false)
    {
        if ((await FindAsync(from)).Version is not { } source)
        {
            return;
        }

        var owningKey = source.Blob.OwningKey ?? new OwningKey(Bucket, MetadataSamples.Key(from), source.ReferenceId);
        var copy = Sample.Version("copy", new BlobReference(source.Blob.Id, owningKey));
        var added = await Store.AddReferenceAsync(Bucket, MetadataSamples.Key(from), source, copy.ReferenceId, Token);
        added.ShouldBe(MetadataError.None);
        var condition = isRefused ? new WriteCondition(IfMatch: "never") : default;
        var result = await Store.CommitObjectAsync(Bucket, MetadataSamples.Key(to), copy, condition, Token);
        result.Error.ShouldBeOneOf(
            isRefused ? [MetadataError.PreconditionFailed, MetadataError.NoSuchKey] : [MetadataError.None]);
        if (isRefused)
        {
            await Store.ReleaseReferenceAsync(
                new ReferenceRelease(source.Blob.Id, owningKey, copy.ReferenceId), Token);
        }
    }

    /// <summary>Does what the queues ask until they are empty; each release twice, for it happens at least
    /// once.</summary>
    private protected async Task<List<BlobId>> CollectGarbageAsync()
    {
        var deleted = new List<BlobId>();
        while (await QueueAsync() is { Count: > 0 } items)
        {
            foreach (var item in items)
            {
                if (item.DeleteBlob is { } blob)
                {
                    deleted.Add(blob);
                }
                else
                {
                    await Store.ReleaseReferenceAsync(item.ReleaseReference!, Token);
                    await Store.ReleaseReferenceAsync(item.ReleaseReference!, Token);
                }

                await Store.AcknowledgeGarbageAsync(item.Shard, [item.Sequence], Token);
            }
        }

        return deleted;
    }

    private protected async Task<UploadRecord> CreateUploadAsync(string key)
    {
        var upload = Sample.Upload(key);
        (await Store.CreateUploadAsync(Bucket, upload, Token)).ShouldBe(MetadataError.None);
        return upload;
    }

    private protected ValueTask<MetadataError> PutPartAsync(UploadRecord upload, PartRecord part) =>
        Store.PutPartAsync(Bucket, upload.Key, upload.Id, part, Token);

    private protected ValueTask<ObjectResult> CompleteAsync(
        UploadRecord upload,
        IReadOnlyList<PartRecord> parts,
        ObjectVersion? version = null,
        WriteCondition condition = default) =>
        Store.CompleteUploadAsync(
            Bucket, upload.Key, upload.Id, parts, version ?? Sample.Version(), condition, Token);

    private protected MarkerSeed Marker() => new(Sample.Id(), MetadataSamples.Time, "owner");

    /// <summary>From now on the bucket is used as it is with the mode.</summary>
    private protected async Task SetModeAsync(VersioningMode mode)
    {
        var set = await Store.SetBucketSettingAsync(
            Bucket, BucketSettings.Versioning, BucketSettings.ToBytes(mode), Token);
        set.Error.ShouldBe(MetadataError.None);
        Bucket = set.Bucket!;
        Bucket.Versioning.ShouldBe(mode);
    }

    private protected ValueTask<ObjectResult> FindVersionAsync(string key, VersionRef version) =>
        Store.FindVersionAsync(Bucket, MetadataSamples.Key(key), version, Token);

    private protected ValueTask<ObjectResult> DeleteAsync(
        string key, MarkerSeed marker, WriteCondition condition = default) =>
        Store.DeleteObjectAsync(Bucket, MetadataSamples.Key(key), condition, marker, Token);

    private protected ValueTask<ObjectResult> DeleteVersionAsync(
        string key, VersionRef version, WriteCondition condition = default) =>
        Store.DeleteVersionAsync(Bucket, MetadataSamples.Key(key), version, condition, Token);

    private protected ValueTask<ObjectResult> SetTagsAsync(
        string key, VersionRef? version, KeyValuePair<string, string>[] tags) =>
        Store.SetTagsAsync(Bucket, MetadataSamples.Key(key), version, tags, Token);
}
