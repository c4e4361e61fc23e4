using System.Text;
using Ambry.ClusterMap;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects;
using Ambry.Objects.Backups;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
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
    [InlineData(4)]
    public async Task Orphans_go_names_are_verified_and_a_lost_mapping_comes_back(int nodes)
    {
        await using var world = nodes == CodedNodes.Code.Width ? await CodedNodes.StartAsync() : new NodesWorld(nodes);
        await world.StartAllAsync(world.Coding is null ? nodes : 0);
        await world.RunAsync(rounds: 3);
        await using var first = await Site.OpenAsync(world, "/mapping-1");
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

        await using var second = await Site.OpenAsync(world, "/mapping-2", createsBucket: false);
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

    [Fact]
    public async Task Four_scans_remove_the_single_fragments_of_unfinished_writes_from_all_four_replicas()
    {
        await using var world = await CodedNodes.StartAsync();
        await using var site = await Site.OpenAsync(world, "/mapping-1");
        await site.PutAsync("kept", Small);
        await site.LeakAsync("leaked", Large);
        await site.LeakAsync("small", Small, seed: 10);
        BlobId kept = (await site.Store.FindObjectAsync(Path("kept"), default)).Value!.Version.Blob.Id;
        int turn = 0;
        var holders = new Dictionary<BlobId, int>();
        await KeepFragmentsAsync(world, (id, node) => id == kept ? node == 0 : Holder(id) == node);
        world.Time.Advance(TimeSpan.FromHours(25));

        long deleted = 0;
        for (int run = 0; run < 4; run++)
        {
            deleted += (await site.ScanAsync()).Deleted.Blobs;
        }

        deleted.ShouldBe(7, "five chunks, their list and a small blob, but not the unreadable blob with a key");
        (await site.VerifyAsync(readsContent: false)).Faults.ShouldHaveSingleItem().Blob.ShouldBe(kept);

        int Holder(BlobId id) => holders.TryGetValue(id, out int node) ? node : holders[id] = turn++ % 4;
    }

    [Fact]
    public async Task A_rebuild_prefers_a_complete_version_to_a_newer_one_with_one_fragment()
    {
        await using var world = await CodedNodes.StartAsync();
        await using var first = await Site.OpenAsync(world, "/mapping-1");
        await first.PutAsync("key", Small);
        BlobId complete = (await first.Store.FindObjectAsync(Path("key"), default)).Value!.Version.Blob.Id;
        world.Time.Advance(TimeSpan.FromMinutes(1));
        await first.LeakAsync("key", Small[..50]);
        await KeepFragmentsAsync(world, (id, node) => id == complete || node == 0);

        await using var second = await Site.OpenAsync(world, "/mapping-2", createsBucket: false);
        (await second.RebuildAsync()).IsComplete.ShouldBeTrue();

        (await second.Store.FindObjectAsync(Path("key"), default)).Value!.Version.Blob.Id.ShouldBe(complete);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    public async Task The_search_for_backups_needs_k_replicas_of_a_coded_partition(int down, int unlisted)
    {
        await using var world = await CodedNodes.StartAsync();
        await using var site = await Site.OpenAsync(world, "/mapping-1");
        for (int node = 0; node < down; node++)
        {
            await world.StopAsync(node);
        }

        FoundBackups found = await site.SearchBackupsAsync();

        (found.Unlisted.Count, found.IsComplete).ShouldBe((unlisted, false));
    }

    /// <summary>Starts all nodes anew with only some of their fragments, as if the others were never sent.</summary>
    private static async Task KeepFragmentsAsync(NodesWorld world, Func<BlobId, int, bool> isKept)
    {
        // A put returns at its quorum, so the last fragment may still be on its way.
        await world.RunAsync(rounds: 5);
        var kept = new List<(int Node, PutBlobRequest Request)>();
        var counts = new HashSet<int>();
        for (int node = 0; node < CodedNodes.Code.Width; node++)
        {
            var fragment = new FragmentId(CodedNodes.Code, node);
            BlobPage page = await world[node].ListBlobsAsync(new PartitionId(0), 0, 100, false, default);
            counts.Add(page.Records.Count);
            foreach (BlobId id in page.Records.Select(record => record.Entry.Id).Where(id => isKept(id, node)))
            {
                using var read = await world[node].GetAsync(new GetBlobRequest(id) { Fragment = fragment }, default);
                var request = new PutBlobRequest(
                    id, read.Properties!, read.UserMetadata.ToArray(), read.Content.ToArray());
                kept.Add((node, request with { Fragment = fragment }));
            }
        }

        counts.ShouldHaveSingleItem("every node has a fragment of every blob");
        await world.WipeAsync(0, 1, 2, 3);
        await world.RunAsync(rounds: 5);
        foreach (var (node, request) in kept)
        {
            (await world[node].PutAsync(request, default)).ShouldBe(PeerError.None);
        }
    }

    private static ObjectPath Path(string key) => new(Bucket, Encoding.UTF8.GetBytes(key));

    /// <summary>A gateway with its own mapping over the nodes.</summary>
    private sealed class Site : IAsyncDisposable
    {
        private readonly NodesWorld _world;
        private readonly LocalMetadataStore _metadata;
        private readonly BlobRouter _router;
        private readonly ClusterBlobListing _listing;
        private readonly GarbageScan _scan;

        private Site(NodesWorld world, LocalMetadataStore metadata, string folder)
        {
            _world = world;
            _metadata = metadata;
            var peers = new InProcessPeerClient(world.Find);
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
            _scan = new GarbageScan(_listing, metadata, _router, world.Time, NullLogger<GarbageScan>.Instance);
            Store = new ObjectStore(
                metadata, _router, new SequentialIds(seed + 100), world.Time, NullLogger<ObjectStore>.Instance);
            GarbageCollector = new GarbageCollector(metadata, _router, NullLogger<GarbageCollector>.Instance);
        }

        public ObjectStore Store { get; }

        public GarbageCollector GarbageCollector { get; }

        public static async Task<Site> OpenAsync(NodesWorld world, string folder, bool createsBucket = true)
        {
            var metadata = await LocalMetadataStore.OpenAsync(
                new SimDisk(),
                folder,
                new MetadataOptions { ShardCount = 2 },
                world.Time,
                NullLoggerFactory.Instance,
                default);
            var site = new Site(world, metadata, folder);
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
        public async Task LeakAsync(string key, byte[] bytes, int seed = 9)
        {
            var scripted = new Testing.Metadata.ScriptedMetadataStore(_metadata)
            {
                Before = _ => throw new IOException("The gateway dies."),
            };
            var store = new ObjectStore(
                scripted, _router, new SequentialIds(seed), _world.Time, NullLogger<ObjectStore>.Instance);
            await Should.ThrowAsync<IOException>(
                async () => await store.PutObjectAsync(Path(key), Request(bytes), default));
        }

        public async Task<GarbageScanReport> ScanAsync() =>
            await _scan.RunAsync(ObjectsWorld.Unpaced(), new GarbageScanProgress(), default);

        public async Task<FoundBackups> SearchBackupsAsync() =>
            await new BackupSearch(_listing, _router).RunAsync(default);

        public async Task<VerifyReport> VerifyAsync(bool readsContent = true) => await new MetadataVerifier(
            _metadata, _router, _world.Time, NullLogger<MetadataVerifier>.Instance)
            .RunAsync(
                new VerifyOptions { ReadsContent = readsContent, BlobsPerSecond = 0, BytesPerSecond = 0 },
                null,
                default);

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
