using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Encryption;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Store.Compaction;
using Ambry.Testing.Metadata;
using Ambry.Tests.Server;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>An object store over a real storage node, with a quota of a little more than 1 MiB.</summary>
public sealed class RefusedContentTests : IAsyncLifetime
{
    private const int MiB = 1024 * 1024;
    private const int QuotaBytes = MiB + 5;
    private const int SegmentBytes = 256 * 1024;

    private readonly InMemoryMetadataStore _shards = InMemoryMetadataStore.Create(new MetadataOptions());
    private readonly DiskWorld _disks = new(disks: 1, partitions: 1)
    {
        Options = new()
        {
            SegmentBytesMin = SegmentBytes,
            SegmentBytesMax = SegmentBytes,
            Maintenance = new MaintenanceOptions { CompactionRate = ThrottleOptions.Fixed(0) },
        },
    };

    private ScriptedMetadataStore _metadata = null!;
    private BlobRouter _router = null!;
    private ObjectStore _store = null!;

    private long UsedBytes => _disks.Node.Replicas.Sum(replica => replica.UsedBytes);

    public async Task InitializeAsync()
    {
        await _disks.OpenAsync();
        var (ids, peers) = (new RandomIdSource(), new InProcessPeerClient([_disks.Node]));
        var options = new RouterOptions { ChunkSizeBytes = 32 * 1024 };
        _router = new BlobRouter(_disks.View, peers, options, ids, _disks.Time, NullLogger<BlobRouter>.Instance);
        _metadata = new ScriptedMetadataStore(_shards);
        _store = new ObjectStore(_metadata, _router, ids, _disks.Time, NullLogger<ObjectStore>.Instance);
        var bucket = await _store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default);
        await _shards.Quotas.SetAsync(bucket.Value!, new Quota(QuotaBytes), default);
        await CompactAsync();
    }

    public async Task DisposeAsync()
    {
        await _disks.DisposeAsync();
        await _shards.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Content_of_unknown_length_is_cut_off_and_not_retained(bool isEncrypted)
    {
        var content = new MemoryStream(new byte[8 * MiB]);

        (await PutAsync(content, isEncrypted)).ShouldBe(ObjectError.BucketQuotaExceeded);

        content.Position.ShouldBeLessThan(3 * MiB);
        UsedBytes.ShouldBeGreaterThan(MiB);
        await CompactAsync();
        UsedBytes.ShouldBeLessThan(2 * SegmentBytes);
        (await PutAsync(new MemoryStream(new byte[QuotaBytes]), isEncrypted)).ShouldBe(ObjectError.None);
        (await PutAsync(new MemoryStream(new byte[QuotaBytes + 1]), isEncrypted))
            .ShouldBe(ObjectError.BucketQuotaExceeded);
    }

    [Fact]
    public async Task Short_content_of_unknown_length_is_refused_before_it_is_stored()
    {
        await PutAsync(new MemoryStream(new byte[MiB]), key: "other");
        long used = UsedBytes;

        (await PutAsync(new MemoryStream(new byte[6]))).ShouldBe(ObjectError.BucketQuotaExceeded);

        UsedBytes.ShouldBe(used);
    }

    [Fact]
    public async Task Content_that_loses_the_room_to_another_write_is_not_retained()
    {
        _metadata.Before = async _ =>
        {
            _metadata.Before = null;
            await PutAsync(new MemoryStream(new byte[6]), key: "other");
        };

        (await PutAsync(new MemoryStream(new byte[MiB]))).ShouldBe(ObjectError.BucketQuotaExceeded);

        UsedBytes.ShouldBeGreaterThan(MiB);
        await CompactAsync();
        UsedBytes.ShouldBeLessThan(2 * SegmentBytes);
    }

    private async Task CompactAsync()
    {
        await _router.BackgroundDeleter.RunOnceAsync(default);
        await _disks.Node.Maintenance.Compaction[0].RunOnceAsync(default);
    }

    private async Task<ObjectError> PutAsync(Stream stream, bool isEncrypted = false, string key = "key")
    {
        var content = new ObjectContent(stream, LengthBytes: null, () => new ContentDigest("etag", []));
        var request = ObjectsWorld.Request(isEncrypted ? content.EncryptObject(new byte[32]) : content);
        return (await _store.PutObjectAsync(ObjectsWorld.Path(key), request, default)).Error;
    }
}
