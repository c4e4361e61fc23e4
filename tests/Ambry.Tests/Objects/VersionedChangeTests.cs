using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>Rename and append in buckets with versioning.</summary>
public sealed class VersionedChangeTests
{
    [Theory]
    [InlineData(1, VersioningMode.Enabled)]
    [InlineData(2, VersioningMode.Enabled)]
    [InlineData(3, VersioningMode.Suspended)]
    public async Task Every_version_keeps_its_bytes_whichever_others_are_deleted(int seed, VersioningMode mode)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var random = new Random(seed);
        byte[] content = RouterWorld.Bytes(3 * RouterWorld.ChunkBytes, seed);
        var (key, other) = ("a", "b");
        var versions = new List<StoredObject> { await world.PutWellAsync(key, content) };
        await world.SetVersioningAsync(mode);
        for (byte i = 0; i < 6; i++)
        {
            content = [.. content, i];
            versions.Add((await world.AppendAsync(key, [i])).Value.ShouldNotBeNull());
            (await world.AppendAsync(versions[^2], [i])).Error.ShouldBe(ObjectError.Conflict);
            if (i % 2 == 1)
            {
                versions.Add((await world.RenameAsync(key, other, $"token-{i}")).Value.ShouldNotBeNull());
                (await world.RenameAsync(key, other, $"token-{i}")).Value!.VersionId.ShouldBe(versions[^1].VersionId);
                (await world.ReadAsync(key)).ShouldBeNull();
                (key, other) = (other, key);
            }
        }

        var left = mode == VersioningMode.Enabled ? versions.OrderBy(_ => random.Next()).ToList() : [versions[^1]];
        for (; left.Count > 0; left.RemoveAt(0))
        {
            await world.RepairAsync();
            foreach (var version in left)
            {
                (await ReadLiveAsync(world, version)).SequenceEqual(content[..(int)version.Version.SizeBytes])
                    .ShouldBeTrue();
            }

            var request = ObjectsWorld.Deletion with { VersionId = VersionIds.Format(left[0].Version) };
            (await world.Store.DeleteObjectAsync(left[0].Path, request, default)).Error.ShouldBe(ObjectError.None);
        }

        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task After_a_rebuild_an_appended_version_outlives_the_one_before()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LockGuardTests.LockAsync(world);
        var first = await world.PutWellAsync("k", [1]);
        world.Routing.Time.Advance(TimeSpan.FromDays(11));
        var appended = await world.AppendAsync("k", [2]);
        world.LoseMetadata();
        await MetadataRebuilderTests.RebuildAsync(world);

        var listed = await world.Store.ListVersionsAsync("bucket", new(default, default, default, null, 10), default);
        first = first with { Version = listed.Value!.Items[1].Version! };
        await world.Store.SetLockAsync(first, new(LegalHold: false), bypassesGovernance: false, default);
        var request = ObjectsWorld.Deletion with { VersionId = VersionIds.Format(first.Version) };
        (await world.Store.DeleteObjectAsync(first.Path, request, default)).Error.ShouldBe(ObjectError.None);
        await world.CollectGarbageAsync();

        (await ReadLiveAsync(world, appended.Value!)).ShouldBe([1, 2]);
    }

    /// <summary>A plain read also succeeds for a while after a blob's deletion.</summary>
    private static async Task<byte[]> ReadLiveAsync(ObjectsWorld world, StoredObject found)
    {
        var blobs = new Queue<BlobId>([found.Version.Blob.Id]);
        while (blobs.TryDequeue(out var blob))
        {
            world.LiveBlobs.ShouldContain(blob);
            var parts = blob.IsList
                ? (await world.Routing.Router.GetPartsAsync(blob, ReadScope.Live, default)).Parts
                : [];
            parts.ToList().ForEach(part => blobs.Enqueue(part.Id));
        }

        return await world.ReadAsync(found);
    }
}
