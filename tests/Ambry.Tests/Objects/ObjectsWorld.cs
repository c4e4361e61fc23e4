using System.Globalization;
using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Objects.Replay;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Metadata;
using Ambry.Testing.Peers;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;

namespace Ambry.Tests.Objects;

/// <summary>An object store over a mapping and replicas in memory, both of which a test can meddle with.</summary>
internal sealed class ObjectsWorld : IAsyncDisposable
{
    public const string Bucket = "bucket";

    /// <summary>Of a name, without a condition.</summary>
    public static readonly DeleteObjectRequest Deletion = new("owner", VersionId: null, default);

    private ShardedMetadataStore _metadata = null!;
    private readonly SequentialIds _identities = new(seed: 31);
    private readonly SequentialIds _ids = new(seed: 30);
    private int _etags;

    private ObjectsWorld()
    {
        Nodes = new MemoryCatalogueNodes(Routing.Peers);
        Listing = new ClusterBlobListing(Routing.Map, Nodes);
        LoseMetadata();
    }

    public RouterWorld Routing { get; } = new();

    public MemoryCatalogueNodes Nodes { get; }

    public ClusterBlobListing Listing { get; }

    public ScriptedMetadataStore Metadata { get; private set; } = null!;

    public ShardedMetadataStore Shards => _metadata;

    public IQuotas Quotas => _metadata.Quotas;

    public ObjectStore Store { get; private set; } = null!;

    public GarbageCollector GarbageCollector { get; private set; } = null!;

    public IReadOnlyList<BlobId> LiveBlobs => Routing.Peers.LiveBlobs;

    public static async Task<ObjectsWorld> CreateAsync()
    {
        var world = new ObjectsWorld();
        (await world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default)).Error
            .ShouldBe(ObjectError.None);
        return world;
    }

    /// <summary>An empty mapping, and the same blobs.</summary>
    public InMemoryMetadataStore LoseMetadata()
    {
        var empty = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 4 }, _identities, Routing.Time);
        UseMetadata(empty);
        return empty;
    }

    /// <summary>Another mapping over the same blobs, which is disposed with this.</summary>
    public void UseMetadata(ShardedMetadataStore metadataStore)
    {
        _metadata = metadataStore;
        Metadata = new ScriptedMetadataStore(_metadata);
        Store = new ObjectStore(Metadata, Routing.Router, _ids, Routing.Time, NullLogger<ObjectStore>.Instance);
        GarbageCollector = new GarbageCollector(Metadata, Routing.Router, NullLogger<GarbageCollector>.Instance);
    }

    /// <summary>As restoring a backup does.</summary>
    public void ForgetIdentity()
    {
        var put = _metadata.Settings.PutAsync("mapping/id", default, expectedVersion: null, default);
        put.AsTask().GetAwaiter().GetResult().Error.ShouldBe(MetadataError.None);
    }

    /// <summary>A blob as it was written before chunks had annotations, without its name.</summary>
    public async Task PutAsOfOldAsync(string key, byte[] bytes)
    {
        byte[] name = Encoding.UTF8.GetBytes(key);
        byte[] bucket = Encoding.UTF8.GetBytes(Bucket);
        byte[] blobMetadata =
        [
            1, 1, 0, 0, 0, 0, 0, 0, 0, .. _ids.NextId().ToByteArray(),
            (byte)name.Length, 0, .. name, (byte)bucket.Length, 0, .. bucket, 1, 0, (byte)'o', 0, 0, 0, 0, 0, 0,
        ];
        await Routing.PutAsync(bytes, new PutBlobOptions(1, 1, blobMetadata));
    }

    public GarbageScan NewScan() => new(
        Listing, Metadata, Routing.Router, Routing.Time, NullLogger<GarbageScan>.Instance);

    public MetadataReplay NewReplay(ShardedMetadataStore store, RestorePoint? point, RebuildOptions? options = null) =>
        new(Listing, Routing.Router, store, Routing.Time, point, options ?? new(), _ => Task.CompletedTask);

    public async Task SetVersioningAsync(VersioningMode mode)
    {
        var set = await Store.SetBucketSettingAsync(
            Bucket, BucketSettingNames.Versioning, BucketSettings.ToBytes(mode), default);
        set.Error.ShouldBe(ObjectError.None);
    }

    /// <summary>Everything there is is old afterwards, and nobody may name it any more.</summary>
    public void Age() => Routing.Time.Advance(TimeSpan.FromHours(25));

    public async Task<GarbageScanReport> ScanAsync(bool isDryRun = false) => await NewScan().RunAsync(
        Unpaced(isDryRun), new GarbageScanProgress(), default);

    public static GarbageScanOptions Unpaced(bool isDryRun = false) => new()
    {
        IsDryRun = isDryRun,
        BlobsPerSecond = 0,
        BytesPerSecond = 0,
        PageRecords = 7,
    };

    public static ObjectPath Path(string key, string bucket = Bucket) => new(bucket, Encoding.UTF8.GetBytes(key));

    public ObjectContent Content(byte[] bytes) => Content(new ScriptedStream(bytes, 1000), bytes.Length);

    public ObjectContent Content(Stream stream, long? length)
    {
        string etag = "etag-" + (++_etags).ToString(CultureInfo.InvariantCulture);
        return new ObjectContent(stream, length, () => new ContentDigest(etag, [new ObjectChecksum("CRC32C", "AAAA")]));
    }

    public static PutObjectRequest Request(ObjectContent content, WriteCondition condition = default) => new(
        "owner", content, [new("Content-Type", "text/plain")], [new("colour", "blue")], condition);

    public async Task<Outcome<StoredObject>> PutAsync(string key, byte[] bytes, WriteCondition condition = default) =>
        await Store.PutObjectAsync(Path(key), Request(Content(bytes), condition), default);

    public async Task<StoredObject> PutWellAsync(string key, byte[] bytes)
    {
        var put = await PutAsync(key, bytes);
        put.Error.ShouldBe(ObjectError.None);
        return put.Value!;
    }

    public async Task<Outcome<StoredObject>> CopyAsync(
        string source, string target, WriteCondition condition = default) =>
        await Store.CopyObjectAsync(
            Path(source),
            Path(target),
            seen =>
                new CopyObjectRequest(
                    "owner", seen.Version.Headers, seen.Version.UserMetadata, seen.Version.Checksum, condition),
            default);

    public async Task<byte[]?> ReadAsync(string key)
    {
        var found = await Store.FindObjectAsync(Path(key), default);
        return found.Error == ObjectError.None ? await ReadAsync(found.Value!) : null;
    }

    public async Task<byte[]> ReadAsync(StoredObject found)
    {

        var opened = await Store.OpenReadAsync(found, 0, found.Version.SizeBytes, default);
        await using var reader = opened.Value.ShouldNotBeNull(opened.Error.ToString());
        var bytes = new MemoryStream();
        while (await reader.ReadAsync(default) is { Length: > 0 } block)
        {
            await bytes.WriteAsync(block);
        }

        return bytes.ToArray();
    }

    public async Task<string> BeginUploadAsync(string key)
    {
        var begun = await Store.CreateUploadAsync(
            Path(key), new CreateUploadRequest("owner", [new("Content-Type", "video/mp4")], [], null, false), default);
        begun.Error.ShouldBe(ObjectError.None);
        return UploadIds.Format(begun.Value!.Id);
    }

    public async Task<PartRecord> PutPartAsync(string key, string uploadId, int number, byte[] bytes)
    {
        var part = await Store.PutPartAsync(Path(key), uploadId, number, Content(bytes), default);
        part.Error.ShouldBe(ObjectError.None);
        return part.Value!;
    }

    public async Task<Outcome<StoredObject>> CompleteAsync(
        string key, string uploadId, IReadOnlyList<PartRecord> parts, WriteCondition condition = default) =>
        await Store.CompleteUploadAsync(
            Path(key), uploadId, new CompleteUploadRequest("owner", parts, "complete-2", null, condition), default);

    /// <summary>A part that is all of another object.</summary>
    public async Task<Outcome<PartRecord>> SharePartAsync(string source, string key, string uploadId, int number)
    {
        var found = await Store.FindObjectAsync(Path(source), default);
        var digest = new ContentDigest("share", []);
        return await Store.SharePartAsync(found.Value!, Path(key), uploadId, number, digest, default);
    }

    public async Task<Outcome<StoredObject>> AppendAsync(string key, byte[] bytes) =>
        await AppendAsync((await Store.FindObjectAsync(Path(key), default)).Value!, bytes);

    public async Task<Outcome<StoredObject>> AppendAsync(StoredObject seen, byte[] bytes) =>
        await Store.AppendObjectAsync(
            seen,
            new AppendObjectRequest(Content(bytes), (_, count) => new ContentDigest($"appended-{count}", [])),
            default);

    public async Task<Outcome<StoredObject>> RenameAsync(
        string source, string target, string? clientToken = null, string parameters = "") =>
        await Store.RenameObjectAsync(
            Path(source), Path(target), new RenameObjectRequest(clientToken, parameters, (_, _) => { }), default);

    public async Task DeleteAsync(string key) =>
        (await Store.DeleteObjectAsync(Path(key), Deletion, default)).Error.ShouldBe(ObjectError.None);

    /// <summary>
    /// What was left behind is found and taken back, and nothing else: everything there is is old by then.
    /// </summary>
    public async Task RepairAsync()
    {
        for (int i = 0; i < 3; i++)
        {
            Age();
            await ScanAsync();
            await CollectGarbageAsync();
        }
    }

    /// <summary>Reclaims until there is nothing to do, the background deleter's work included.</summary>
    public async Task CollectGarbageAsync()
    {
        for (int i = 0; i < 20 && await GarbageCollector.RunOnceAsync(default) > 0; i++)
        {
        }

        await Routing.DeleteInBackgroundAsync();
    }

    public ValueTask DisposeAsync() => _metadata.DisposeAsync();
}
