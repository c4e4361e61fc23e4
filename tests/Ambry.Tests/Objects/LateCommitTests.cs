using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>A gateway pauses before a commit for so long that the garbage scan deletes the new blob.</summary>
public sealed class LateCommitTests
{
    public static TheoryData<string> Writes => ["put", "part", "complete", "append"];

    [Theory]
    [MemberData(nameof(Writes))]
    public async Task A_write_succeeds_if_its_blob_can_be_undeleted(string write)
    {
        await using var world = await ObjectsWorld.CreateAsync();

        var (error, deleted) = await WriteLateAsync(world, write);

        error.ShouldBe(ObjectError.None);
        deleted.ShouldBeSubsetOf(world.LiveBlobs);
    }

    [Theory]
    [MemberData(nameof(Writes))]
    public async Task A_write_is_not_acknowledged_if_the_retention_of_its_blob_has_ended(string write)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        world.Routing.Peers.FaultBefore = call =>
            call.Operation == PeerOperation.Undelete ? PeerError.UndeleteRefused : PeerError.None;

        (await WriteLateAsync(world, write)).Error.ShouldBe(ObjectError.Unavailable);
    }

    [Fact]
    public async Task A_repeated_completion_does_not_acknowledge_what_the_first_one_lost()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        world.Routing.Peers.FaultBefore = call =>
            call.Operation == PeerOperation.Undelete ? PeerError.UndeleteRefused : PeerError.None;
        await WriteLateAsync(world, "complete");
        var path = ObjectsWorld.Path("key");
        Guid upload = (await world.Store.FindObjectAsync(path, default)).Value!.Version.UploadId!.Value;

        (await world.Store.FindCompletedUploadAsync(path, UploadIds.Format(upload), default)).Error
            .ShouldBe(ObjectError.NoSuchUpload);
    }

    [Fact]
    public async Task A_copy_is_not_acknowledged_if_its_reference_and_its_source_are_gone()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("key", [1]);
        world.Metadata.Before = async operation =>
        {
            if (operation == nameof(IMetadataStore.CommitObjectAsync))
            {
                world.Metadata.Before = null;
                world.Age();
                await world.ScanAsync();
                await world.PutWellAsync("key", [2]);
            }
        };

        (await world.CopyAsync("key", "copy")).Error.ShouldBe(ObjectError.Unavailable);
    }

    private static async Task<(ObjectError Error, BlobId[] Deleted)> WriteLateAsync(ObjectsWorld world, string write)
    {
        await world.PutWellAsync("key", [1]);
        string upload = await world.BeginUploadAsync("key");
        var part = await world.PutPartAsync("key", upload, 1, [2]);
        BlobId[] deleted = [];
        world.Metadata.Before = async _ =>
        {
            world.Metadata.Before = null;
            var before = world.LiveBlobs;
            world.Age();
            await world.ScanAsync();
            deleted = [.. before.Except(world.LiveBlobs)];
        };

        var error = write switch
        {
            "put" => (await world.PutAsync("key", [3])).Error,
            "part" => (await world.Store.PutPartAsync(
                ObjectsWorld.Path("key"), upload, 2, world.Content([3]), default)).Error,
            "complete" => (await world.CompleteAsync("key", upload, [part])).Error,
            _ => (await world.AppendAsync("key", [3])).Error,
        };
        deleted.ShouldNotBeEmpty();
        return (error, deleted);
    }
}
