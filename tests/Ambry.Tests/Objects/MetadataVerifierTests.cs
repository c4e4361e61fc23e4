using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

public sealed class MetadataVerifierTests
{
    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes((3 * RouterWorld.ChunkBytes) + 5, seed: 2);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sound_names_are_counted_by_bucket(bool readsContent)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.Store.CreateBucketAsync("other", "owner", "here", default);
        await world.PutWellAsync("small", Small);
        await world.PutWellAsync("large", Large);
        await world.CopyAsync("large", "copy");
        string upload = await world.BeginUploadAsync("movie");
        await world.PutPartAsync("movie", upload, 1, Large);
        await world.PutPartAsync("movie", upload, 2, Small);
        string done = await world.BeginUploadAsync("done");
        var part = await world.PutPartAsync("done", done, 1, Large);
        await world.CompleteAsync("done", done, [part]);

        var report = await VerifyAsync(world, options => options.ReadsContent = readsContent);

        (report.FaultCount, report.IsComplete).ShouldBe((0L, true));
        report.Buckets.ShouldBe(
        [
            new VerifiedBucket(ObjectsWorld.Bucket, 4, Small.Length + (3 * Large.Length), 1, 1, 2, 0, true),
            new VerifiedBucket("other", 0, 0, 0, 0, 0, 0, true),
        ]);
        report.BytesRead.ShouldBe(readsContent ? (2 * Small.Length) + (4 * Large.Length) : 0);
        world.Routing.ShouldHoldNothing();
    }

    [Fact]
    public async Task A_missing_blob_part_or_byte_is_found_and_only_so_many_are_listed()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("a-missing", Small);
        await world.PutWellAsync("b-holed", Large);
        await world.PutWellAsync("c-rotten", Small);
        await world.PutWellAsync("d-sound", Large);
        var missing = BlobOf(world, "a-missing");
        var parts = await world.Routing.Router.GetPartsAsync(BlobOf(world, "b-holed"), ReadScope.Live, default);
        var holed = parts.Parts[1];
        var rotten = BlobOf(world, "c-rotten");
        foreach (var node in world.Routing.Nodes)
        {
            world.Routing.Peers.Forget(node, missing);
            world.Routing.Peers.Forget(node, holed.Id);
            world.Routing.Peers.Corrupt(node, rotten);
        }

        var report = await VerifyAsync(world, options => options.ReadsContent = true);

        report.Faults.Select(fault => (fault.Kind, fault.Blob)).ShouldBe(
        [
            (MetadataFaultKind.BlobMissing, missing),
            (MetadataFaultKind.PartMissing, holed.Id),
            (MetadataFaultKind.Corrupt, rotten),
        ]);
        report.Buckets.Single().Faults.ShouldBe(3);
        (await VerifyAsync(world, options => options.FaultsMax = 1)).Faults.Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_name_that_changed_meanwhile_is_no_fault()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);
        var blob = BlobOf(world, "name");
        bool changed = false;
        world.Routing.Peers.Gate = async call =>
        {
            if (!changed && call.Operation == Testing.Peers.PeerOperation.Get && call.Id == blob)
            {
                changed = true;
                await world.PutWellAsync("name", Large);
                await world.CollectGarbageAsync();
            }
        };

        var report = await VerifyAsync(world);

        changed.ShouldBeTrue();
        world.LiveBlobs.ShouldNotContain(blob);
        (report.FaultCount, report.Buckets.Single().Names).ShouldBe((0L, 1L));
    }

    [Fact]
    public async Task A_copy_whose_blob_knows_of_none_is_a_fault()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);
        await world.CopyAsync("name", "copy");
        var copy = (await world.Store.FindObjectAsync(Path("copy"), default)).Value!.Version;
        var owningKey = copy.Blob.OwningKey!;
        await world.Store.DeleteObjectAsync(Path("name"), ObjectsWorld.Deletion, default);
        await world.Metadata.ReleaseReferenceAsync(
            new ReferenceRelease(copy.Blob.Id, owningKey, copy.ReferenceId), default);

        var report = await VerifyAsync(world);

        report.Faults.Single().Kind.ShouldBe(MetadataFaultKind.HolderMissing);
    }

    [Fact]
    public async Task What_cannot_be_asked_is_said_to_be_unknown()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);
        world.Routing.Peers.FaultBefore = _ => PeerError.Unreachable;

        (await VerifyAsync(world)).Faults.Single().Kind.ShouldBe(MetadataFaultKind.Unavailable);
    }

    [Fact]
    public async Task One_bucket_may_be_asked_for()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.Store.CreateBucketAsync("other", "owner", "here", default);
        await world.PutWellAsync("name", Small);

        (await VerifyAsync(world, options => options.Bucket = "other")).Buckets.Single().Name.ShouldBe("other");
    }

    private static BlobId BlobOf(ObjectsWorld world, string key)
    {
        var found = world.Store.FindObjectAsync(Path(key), default);
        found.IsCompleted.ShouldBeTrue("the metadata store in memory does not wait");
        return found.AsTask().GetAwaiter().GetResult().Value!.Version.Blob.Id;
    }

    private static async Task<VerifyReport> VerifyAsync(ObjectsWorld world, Action<VerifyOptions>? configure = null)
    {
        var options = new VerifyOptions { BlobsPerSecond = 0, BytesPerSecond = 0 };
        configure?.Invoke(options);
        var verifier = new MetadataVerifier(
            world.Metadata, world.Routing.Router, world.Routing.Time, NullLogger<MetadataVerifier>.Instance);
        return await verifier.RunAsync(options, null, default);
    }
}
