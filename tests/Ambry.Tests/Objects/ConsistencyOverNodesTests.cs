using System.Text;
using Ambry.ClusterMap;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Tests.Router;
using Ambry.Tests.Server;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>The whole way down: real stores on simulated disks, and the mapping of one member with its files.</summary>
public sealed class ConsistencyOverNodesTests
{
    private const string Bucket = "bucket";

    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes(20_000, seed: 2);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Orphans_go_names_are_verified_and_a_lost_mapping_comes_back(int nodes)
    {
        await using var world = new NodesWorld(nodes);
        await world.StartAllAsync(nodes);
        await world.RunAsync(rounds: 3);
        await using var first = await Site.OpenAsync(world, nodes, "/mapping-1");
        await first.PutAsync("small", Small);
        await first.PutAsync("large", Large);
        await first.PutAsync("replaced", Large);
        await first.PutAsync("replaced", Small);
        await first.PutAsync("gone", Small);
        (await first.Store.DeleteObjectAsync(Path("gone"), ObjectsWorld.Deletion, default)).Error
            .ShouldBe(ObjectError.None);
        while (await first.GarbageCollector.RunOnceAsync(default) > 0)
        {
        }

        await first.LeakAsync("leaked", Large);
        await world.RunAsync(rounds: 3);
        world.Time.Advance(TimeSpan.FromHours(25));

        var scanned = await first.ScanAsync();
        scanned.IsComplete.ShouldBeTrue();
        scanned.Deleted.Blobs.ShouldBe(6, "five chunks and their list");
        scanned.Of(GarbageScanResult.Held).Blobs.ShouldBe(8);
        scanned.Results.Keys
            .ShouldBeSubsetOf([GarbageScanResult.Held, GarbageScanResult.Orphan, GarbageScanResult.Gone]);
        await world.RunAsync(rounds: 3);
        (await first.ScanAsync()).Unreferenced.Blobs.ShouldBe(0);

        var verified = await first.VerifyAsync();
        (verified.FaultCount, verified.IsComplete).ShouldBe((0L, true));
        verified.Buckets.Single().Names.ShouldBe(3);
        verified.BytesRead.ShouldBe((2 * Small.Length) + Large.Length);

        await using var second = await Site.OpenAsync(world, nodes, "/mapping-2", createsBucket: false);
        var rebuilt = await second.RebuildAsync();
        (rebuilt.Error, rebuilt.IsComplete).ShouldBe((RebuildError.None, true));
        foreach (string key in new[] { "small", "large", "replaced" })
        {
            var before = (await first.Store.FindObjectAsync(Path(key), default)).Value!;
            var after = (await second.Store.FindObjectAsync(Path(key), default)).Value!;
            MetadataRebuilderTests.ShouldShowTheSame(after, before);
        }

        (await second.VerifyAsync()).FaultCount.ShouldBe(0);
        (await second.Store.FindObjectAsync(Path("gone"), default)).Error.ShouldBe(ObjectError.NoSuchKey);
        (await second.ScanAsync()).Deleted.Blobs.ShouldBe(0, "all of it is of another metadata store");
    }

    private static ObjectPath Path(string key) => new(Bucket, Encoding.UTF8.GetBytes(key));

    /// <summary>A gateway with its own mapping over the nodes.</summary>
    private sealed class Site : IAsyncDisposable
    {
        private readonly NodesWorld _world;
        private readonly LocalMetadataStore _metadata;
        private readonly BlobRouter _router;
        private readonly ClusterBlobListing _listing;

        private Site(NodesWorld world, int nodes, LocalMetadataStore metadata, string folder)
        {
            _world = world;
            _metadata = metadata;
            var peers = new InProcessPeerClient([.. Enumerable.Range(0, nodes).Select(node => world[node])]);
            var map = new LiveClusterMap(world.ToView());
            int seed = folder[^1];
            _router = new BlobRouter(
                map,
                peers,
                new RouterOptions { ChunkSizeBytes = 4096 },
                new SequentialIds(seed),
                world.Time,
                NullLogger<BlobRouter>.Instance);
            _listing = new ClusterBlobListing(map, peers);
            Store = new ObjectStore(
                metadata, _router, new SequentialIds(seed + 100), world.Time, NullLogger<ObjectStore>.Instance);
            GarbageCollector = new GarbageCollector(metadata, _router, NullLogger<GarbageCollector>.Instance);
        }

        public ObjectStore Store { get; }

        public GarbageCollector GarbageCollector { get; }

        public static async Task<Site> OpenAsync(
            NodesWorld world, int nodes, string folder, bool createsBucket = true)
        {
            var metadata = await LocalMetadataStore.OpenAsync(
                new SimDisk(),
                folder,
                new MetadataOptions { ShardCount = 2 },
                world.Time,
                NullLoggerFactory.Instance,
                default);
            var site = new Site(world, nodes, metadata, folder);
            if (createsBucket)
            {
                (await site.Store.CreateBucketAsync(Bucket, "owner", "here", default)).Error
                    .ShouldBe(ObjectError.None);
            }

            return site;
        }

        public async Task PutAsync(string key, byte[] bytes)
        {
            _world.Time.Advance(TimeSpan.FromMilliseconds(5));
            var put = await Store.PutObjectAsync(Path(key), Request(bytes), default);
            put.Error.ShouldBe(ObjectError.None);
        }

        /// <summary>A put whose name was refused, and whose bytes nobody could delete.</summary>
        public async Task LeakAsync(string key, byte[] bytes)
        {
            var scripted = new Testing.Metadata.ScriptedMetadataStore(_metadata)
            {
                Before = _ => throw new IOException("The gateway dies."),
            };
            var store = new ObjectStore(
                scripted, _router, new SequentialIds(seed: 9), _world.Time, NullLogger<ObjectStore>.Instance);
            await Should.ThrowAsync<IOException>(
                async () => await store.PutObjectAsync(Path(key), Request(bytes), default));
        }

        public async Task<GarbageScanReport> ScanAsync() => await new GarbageScan(
            _listing, _metadata, _router, _world.Time, NullLogger<GarbageScan>.Instance)
            .RunAsync(ObjectsWorld.Unpaced(), new GarbageScanProgress(), default);

        public async Task<VerifyReport> VerifyAsync() => await new MetadataVerifier(
            _metadata, _router, _world.Time, NullLogger<MetadataVerifier>.Instance)
            .RunAsync(
                new VerifyOptions { ReadsContent = true, BlobsPerSecond = 0, BytesPerSecond = 0 }, null, default);

        public async Task<RebuildReport> RebuildAsync() => await new MetadataRebuilder(
            _listing, _metadata, _router, _world.Time, NullLogger<MetadataRebuilder>.Instance)
            .RunAsync(new RebuildOptions(), default);

        public ValueTask DisposeAsync() => _metadata.DisposeAsync();

        private static PutObjectRequest Request(byte[] bytes) => ObjectsWorld.Request(new ObjectContent(
            new MemoryStream(bytes),
            bytes.Length,
            () => new ContentDigest($"etag-{bytes.Length}", [new ObjectChecksum("CRC32C", "AAAA")])));
    }
}
