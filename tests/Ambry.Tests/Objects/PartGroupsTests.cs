using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Objects.Encryption;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>Objects of many appends.</summary>
[Trait("Speed", "Slow")]
public sealed class PartGroupsTests
{
    private const int ChunkBytes = 64 * 1024;

    [Theory]
    [InlineData(VersioningMode.Off)]
    [InlineData(VersioningMode.Enabled)]
    public async Task A_late_append_writes_no_more_than_an_early_one(VersioningMode mode)
    {
        await using var world = await CreateAsync(mode);
        byte[] content = await AppendAsync(world, [], 0);

        content = await AppendAsync(world, content, 128);
        long early = BytesPut(world) / 128;
        content = await AppendAsync(world, content, 896);
        world.Routing.Peers.ClearCalls();
        content = await AppendAsync(world, content, 128);
        long late = BytesPut(world) / 128;

        late.ShouldBeLessThan(early * 5 / 4);
        (await world.ReadAsync("k")).ShouldBe(content);
    }

    [Fact]
    public async Task One_call_of_the_collector_frees_a_chain_of_appended_versions()
    {
        await using var world = await CreateAsync(VersioningMode.Enabled);
        await AppendAsync(world, [], 100);
        await DeleteAllAsync(world, new Random(TestSeed.Value));

        await world.GarbageCollector.FollowReleasesAsync(default);

        world.LiveBlobs.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(VersioningMode.Off)]
    [InlineData(VersioningMode.Enabled)]
    public async Task The_loser_of_a_race_leaves_no_group(VersioningMode mode)
    {
        await using var world = await CreateAsync(mode);
        byte[] content = await AppendAsync(world, [], 31);
        var seen = (await world.Store.FindObjectAsync(ObjectsWorld.Path("k"), default)).Value!;
        content = await AppendAsync(world, content, 1);
        var blobs = world.LiveBlobs;

        (await world.AppendAsync(seen, [1])).Error.ShouldBe(ObjectError.Conflict);

        world.LiveBlobs.ShouldBe(blobs, ignoreOrder: true);
        (await world.ReadAsync("k")).ShouldBe(content);
    }

    [Theory]
    [InlineData(VersioningMode.Off)]
    [InlineData(VersioningMode.Enabled)]
    public async Task A_rebuild_finds_the_size_and_salt_of_every_encrypted_part(VersioningMode mode)
    {
        await using var world = await CreateAsync(mode);
        byte[] key = new byte[32];
        var request = ObjectsWorld.Request(world.Content([1]).EncryptObject(key)) with
        {
            Fields = [new VersionField(VersionFields.Encryption, new byte[] { 1 })],
        };
        var stored = (await world.Store.PutObjectAsync(ObjectsWorld.Path("k"), request, default)).Value!;
        for (int size = 1; size <= 50; size++)
        {
            world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
            var append = new AppendObjectRequest(
                world.Content(new byte[size]).EncryptPart(key), (_, _) => new ContentDigest("appended", []));
            stored = (await world.Store.AppendObjectAsync(stored, append, default)).Value.ShouldNotBeNull();
        }

        world.LoseMetadata();
        await MetadataRebuilderTests.RebuildAsync(world);

        var rebuilt = (await world.Store.FindObjectAsync(ObjectsWorld.Path("k"), default)).Value.ShouldNotBeNull();
        rebuilt.Version.Parts.Select(part => (part.SizeBytes, part.Salt))
            .ShouldBe(stored.Version.Parts.Select(part => (part.SizeBytes, part.Salt)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Copies_versions_crashes_and_scans_lose_no_part_and_leak_no_list(int round)
    {
        int seed = TestSeed.Value + round;
        var random = new Random(seed);
        await using var world = await CreateAsync(VersioningMode.Off);
        var contents = new Dictionary<string, byte[]> { ["k"] = await AppendAsync(world, [], 20) };
        for (int step = 0; step < 12; step++)
        {
            string key = contents.Keys.ElementAt(random.Next(contents.Count));
            await ChangeAsync(world, contents, key, random);
            contents[key] = await AppendAsync(world, contents[key], random.Next(1, 30), key, crashes: random);
            if (step == 4 * (round + 1))
            {
                await world.SetVersioningAsync(round == 0 ? VersioningMode.Enabled : VersioningMode.Suspended);
            }

            if (step % 4 == 3)
            {
                await world.RepairAsync();
                await ShouldBeWholeAsync(world, contents, seed);
            }
        }

        await DeleteAllAsync(world, random);
        while (await world.GarbageCollector.FollowReleasesAsync(default) > 0)
        {
        }

        await world.RepairAsync();
        await world.GarbageCollector.FollowReleasesAsync(default);
        world.LiveBlobs.ShouldBeEmpty($"seed {seed}");
    }

    private static async Task<ObjectsWorld> CreateAsync(VersioningMode mode)
    {
        var world = await ObjectsWorld.CreateAsync();
        world.Routing.Options.ChunkSizeBytes = ChunkBytes;
        if (mode != VersioningMode.Off)
        {
            await world.SetVersioningAsync(mode);
        }

        await world.PutWellAsync("k", []);
        return world;
    }

    private static long BytesPut(ObjectsWorld world) => world.Routing.Peers.Calls
        .Where(call => call.Operation == PeerOperation.Put)
        .Select(call => call.Id)
        .Distinct()
        .Select(id => world.Routing.Peers.Find(id)!)
        .Sum(put => put.Properties.SizeBytes + put.UserMetadata.Length);

    /// <param name="crashes">Lets a writer die before one append in four.</param>
    private static async Task<byte[]> AppendAsync(
        ObjectsWorld world, byte[] content, int count, string key = "k", Random? crashes = null)
    {
        for (int i = 0; i < count; i++)
        {
            byte[] more = RouterWorld.Bytes(10, seed: content.Length);
            if (crashes?.Next(4) == 0)
            {
                world.Metadata.Before = name => name == nameof(IMetadataStore.ExchangeObjectAsync)
                    ? throw new IOException("The process is gone.")
                    : Task.CompletedTask;
                await Should.ThrowAsync<IOException>(() => world.AppendAsync(key, more));
                world.Metadata.Before = null;
            }

            (await world.AppendAsync(key, more)).Error.ShouldBe(ObjectError.None);
            content = [.. content, .. more];
        }

        return content;
    }

    private static async Task ChangeAsync(
        ObjectsWorld world, Dictionary<string, byte[]> contents, string key, Random random)
    {
        string other = $"k{random.Next()}";
        switch (random.Next(4))
        {
            case 0:
                (await world.CopyAsync(key, other)).Error.ShouldBe(ObjectError.None);
                contents[other] = contents[key];
                break;
            case 1:
                string upload = await world.BeginUploadAsync(other);
                var part = await world.SharePartAsync(key, other, upload, 1);
                (await world.CompleteAsync(other, upload, [part.Value!])).Error.ShouldBe(ObjectError.None);
                contents[other] = contents[key];
                break;
            case 2:
                byte[] large = RouterWorld.Bytes(ChunkBytes + 1, random.Next());
                (await world.AppendAsync(key, large)).Error.ShouldBe(ObjectError.None);
                contents[key] = [.. contents[key], .. large];
                break;
            case 3 when contents.Keys.FirstOrDefault(name => name != key) is { } deleted:
                await world.DeleteAsync(deleted);
                contents.Remove(deleted);
                break;
        }
    }

    /// <summary>A read also succeeds for a while after a blob's deletion; a verification does not.</summary>
    private static async Task ShouldBeWholeAsync(ObjectsWorld world, Dictionary<string, byte[]> contents, int seed)
    {
        var verifier = new MetadataVerifier(
            world.Metadata, world.Routing.Router, world.Routing.Time, NullLogger<MetadataVerifier>.Instance);
        var report = await verifier.RunAsync(new VerifyOptions { BlobsPerSecond = 0 }, null, default);
        report.Faults.ShouldBeEmpty($"seed {seed}");
        foreach (var (key, content) in contents)
        {
            (await world.ReadAsync(key))!.SequenceEqual(content).ShouldBeTrue($"{key}, seed {seed}");
        }
    }

    private static async Task DeleteAllAsync(ObjectsWorld world, Random random)
    {
        var listed = await world.Store.ListVersionsAsync(
            ObjectsWorld.Bucket, new(default, default, default, null, 1000), default);
        foreach (var item in listed.Value!.Items.OrderBy(_ => random.Next()))
        {
            var request = ObjectsWorld.Deletion with { VersionId = VersionIds.Format(item.Version!) };
            var path = new ObjectPath(ObjectsWorld.Bucket, item.Key);
            (await world.Store.DeleteObjectAsync(path, request, default)).Error.ShouldBe(ObjectError.None);
        }
    }
}
