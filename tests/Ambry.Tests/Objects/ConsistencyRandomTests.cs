using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;
using Xunit.Abstractions;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

/// <summary>
/// Random puts, copies, deletions and uploads with a gateway that dies at any call to the mapping, before or after it
/// had its effect. Then all of it grows old, and a scan must take exactly what nothing reaches; then the mapping is
/// lost and made anew.
/// </summary>
public sealed class ConsistencyRandomTests(ITestOutputHelper output)
{
    private static readonly string[] Keys = ["a", "b", "c", "d", "e"];
    private static readonly string[] Buckets = [ObjectsWorld.Bucket, "second"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    public async Task A_scan_takes_what_nothing_holds_and_nothing_else(int seed)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        await using var world = await ObjectsWorld.CreateAsync();
        await world.Store.CreateBucketAsync("second", "owner", "here", default);
        var uploads = new List<Upload>();
        for (int i = 0; i < 150; i++)
        {
            await TryStepAsync(world, random, uploads);
        }

        await world.CollectGarbageAsync();
        world.Age();
        var reached = await ReachedAsync(world, uploads);
        var before = await MetadataRebuilderTests.AllAsync(world);

        var report = await world.ScanAsync();
        await world.CollectGarbageAsync();
        (await world.ScanAsync()).Unreferenced.Blobs.ShouldBe(0, "one scan finds all of them");

        output.WriteLine($"{report.Examined} examined, {report.Deleted.Blobs} deleted, {reached.Count} held");
        report.Deleted.Blobs.ShouldBeGreaterThan(0);
        var live = world.LiveBlobs.ToHashSet();
        reached.Except(live).ShouldBeEmpty("what a name needs is there");
        live.Except(reached).ShouldBeEmpty("nothing else is there");
        await RebuildAsync(world, before);
    }

    /// <summary>Every name whose blob is its own is back, the others are under the name they were copied
    /// from.</summary>
    private static async Task RebuildAsync(ObjectsWorld world, SortedDictionary<string, StoredObject> before)
    {
        world.LoseMetadata();
        var report = await MetadataRebuilderTests.RebuildAsync(world);
        report.Error.ShouldBe(RebuildError.None);
        var after = await MetadataRebuilderTests.AllAsync(world);
        foreach (var (name, seen) in before.Where(pair => pair.Value.Version.Blob.OwningKey is null))
        {
            after.ShouldContainKey(name);
            if (after[name].Version.Blob == seen.Version.Blob)
            {
                MetadataRebuilderTests.ShouldShowTheSame(after[name], seen);
                continue;
            }

            // A put that nobody was told of, or the source of a copy, was written in the same moment or later.
            after[name].Version.LastModified.ShouldBeGreaterThanOrEqualTo(seen.Version.LastModified);
        }
    }

    /// <summary>Everything that a version or an upload needs, told by the mapping's records and the lists
    /// alone.</summary>
    private static async Task<HashSet<BlobId>> ReachedAsync(ObjectsWorld world, List<Upload> uploads)
    {
        var reached = new HashSet<BlobId>();
        foreach (var seen in (await MetadataRebuilderTests.AllAsync(world)).Values)
        {
            await AddAsync(world, reached, seen.Version.Blob.Id);
        }

        foreach (var upload in uploads)
        {
            var page = await world.Store.ListPartsAsync(Path(upload.Key), upload.Id, 0, 1000, default);
            foreach (var part in page.Value?.Parts ?? [])
            {
                await AddAsync(world, reached, part.Blob);
            }
        }

        return reached;
    }

    private static async Task AddAsync(ObjectsWorld world, HashSet<BlobId> reached, BlobId blob)
    {
        reached.Add(blob);
        if (blob.Kind == BlobKind.Composite)
        {
            var list = await world.Routing.Router.GetPartsAsync(blob, ReadScope.Live, default);
            list.Error.ShouldBe(RouterError.None);
            foreach (var part in list.Parts)
            {
                await AddAsync(world, reached, part.Id);
            }
        }
    }

    private static async Task TryStepAsync(ObjectsWorld world, Random random, List<Upload> uploads)
    {
        world.Routing.Time.Advance(TimeSpan.FromMilliseconds(random.Next(2)));
        bool dies = random.Next(4) == 0;
        bool hasEffect = random.Next(2) == 0;
        int calls = 1 + random.Next(2);
        if (dies && !hasEffect)
        {
            world.Metadata.Before = _ => --calls == 0 ? throw new IOException("The gateway dies.") : Task.CompletedTask;
        }
        else if (dies)
        {
            world.Metadata.After = _ => --calls == 0 ? MetadataError.Unavailable : MetadataError.None;
        }

        try
        {
            await StepAsync(world, random, uploads);
        }
        catch (IOException death)
        {
            death.Message.ShouldBe("The gateway dies.");
        }
        finally
        {
            world.Metadata.Before = null;
            world.Metadata.After = null;
        }
    }

    private static async Task StepAsync(ObjectsWorld world, Random random, List<Upload> uploads)
    {
        string key = Keys[random.Next(Keys.Length)];
        var path = Path(key, Buckets[random.Next(Buckets.Length)]);
        var target = Path(Keys[random.Next(Keys.Length)], Buckets[random.Next(Buckets.Length)]);
        byte[] bytes = RouterWorld.Bytes(random.Next(3) == 0 ? 9000 : 50, seed: random.Next());
        switch (random.Next(8))
        {
            case 0 or 1:
                await world.Store.PutObjectAsync(path, Request(world.Content(bytes)), default);
                break;
            case 2 or 3:
                await world.Store.CopyObjectAsync(
                    path,
                    target,
                    seen =>
                        new CopyObjectRequest(
                            "owner", seen.Version.Headers, seen.Version.UserMetadata, seen.Version.Checksum, default),
                    default);
                break;
            case 4:
                await world.Store.DeleteObjectAsync(path, ObjectsWorld.Deletion, default);
                break;
            case 5:
                var begun = await world.Store.CreateUploadAsync(
                    Path(key), new CreateUploadRequest("owner", [], [], null, false), default);
                if (begun.Value is { } upload)
                {
                    uploads.Add(new Upload(key, UploadIds.Format(upload.Id)));
                }

                break;
            case 6 when uploads.Count > 0:
                var into = uploads[random.Next(uploads.Count)];
                await world.Store.PutPartAsync(
                    Path(into.Key), into.Id, 1 + random.Next(4), world.Content(bytes), default);
                break;
            case 7 when uploads.Count > 0:
                await EndAsync(world, random, uploads[random.Next(uploads.Count)]);
                break;
            default:
                await world.GarbageCollector.RunOnceAsync(default);
                break;
        }
    }

    private static async Task EndAsync(ObjectsWorld world, Random random, Upload upload)
    {
        var parts = await world.Store.ListPartsAsync(Path(upload.Key), upload.Id, 0, 1000, default);
        if (parts.Value is { Parts.Count: > 0 } && random.Next(4) > 0)
        {
            var used = parts.Value.Parts.Where(_ => random.Next(4) > 0).DefaultIfEmpty(parts.Value.Parts[0]).ToList();
            await world.CompleteAsync(upload.Key, upload.Id, used);
        }
        else
        {
            await world.Store.AbortUploadAsync(Path(upload.Key), upload.Id, default);
        }
    }

    private sealed record Upload(string Key, string Id);
}
