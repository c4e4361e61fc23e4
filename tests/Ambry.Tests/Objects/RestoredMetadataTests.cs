using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using Xunit.Abstractions;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

/// <summary>
/// Objects are written, copied, shared, appended to, renamed and deleted while the shards of their mapping are backed
/// up
/// one after the other. Some names of the backup have lost their blobs by its end; no other one may lose anything when
/// names and uploads are deleted after a restore.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class RestoredMetadataTests(ITestOutputHelper output)
{
    private static readonly string[] Keys = ["a", "b", "c", "d", "e", "f", "g", "h"];

    [Theory]
    [InlineData(1, false)]
    [InlineData(5, false)]
    [InlineData(18, false)]
    [InlineData(28, false)]
    [InlineData(70, false)]
    [InlineData(143, false)]
    [InlineData(188, false)]
    [InlineData(215, false)]
    [InlineData(251, false)]
    [InlineData(284, false)]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(4, true)]
    public async Task What_is_whole_after_a_restore_stays_so_whatever_else_is_deleted(int seed, bool isVersioned)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        var uploads = new List<Upload>();
        await using var world = await RestoreAsync(random, uploads, isVersioned);
        var whole = await WholeAsync(world);
        output.WriteLine($"{whole.Count} names are whole");
        foreach (var upload in uploads)
        {
            await world.Store.AbortUploadAsync(Path(upload.Key), upload.Id, default);
        }

        await ShouldBeWholeAsync(world, whole, "uploads were aborted");
        await DeleteAllAsync(world, random, whole);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(174)]
    [InlineData(252)]
    [InlineData(309)]
    [InlineData(366)]
    public async Task What_is_given_up_after_a_restore_goes_and_no_name_misses_it(int seed)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        var uploads = new List<Upload>();
        await using var world = await RestoreAsync(random, uploads);
        await world.PutWellAsync("new", [1]);
        var whole = await WholeAsync(world);
        world.Age();
        var former = (await world.ScanAsync(isDryRun: true)).Former;
        former.Count.ShouldBe(1);
        var options = Unpaced(isDryRun: true);
        options.ForcedGenerations = former.Select(generation => generation.Id).ToHashSet();

        var told = await world.NewScan().RunAsync(options, new GarbageScanProgress(), default);
        options.IsDryRun = false;
        var done = await world.NewScan().RunAsync(options, new GarbageScanProgress(), default);

        output.WriteLine($"{told.Unreferenced} of {former[0].Written}, {whole.Count} names are whole");
        told.Of(GarbageScanResult.OtherMapping).Blobs.ShouldBe(0);
        done.Deleted.Blobs.ShouldBeGreaterThanOrEqualTo(told.Unreferenced.Blobs, "what only orphans held goes too");
        await ShouldBeWholeAsync(world, whole, "what had no name was deleted");
        await DeleteAllAsync(world, random, whole);
    }

    [Fact]
    public async Task With_undo_what_is_whole_after_a_restore_outlives_the_rows()
    {
        for (int seed = 1; seed <= TestForm.Count(12, 200); seed++)
        {
            var random = new Random(seed);
            await using var world = await RestoreAsync(random, [], hasUndo: true);
            await world.Shards.Trash.RefreshAsync(default);
            await UndoTests.RestoreAsync(world, world.Shards);
            var whole = await WholeAsync(world);

            await UndoTests.SweepAsync(world, world.Shards, TimeSpan.FromDays(2));

            await ShouldBeWholeAsync(world, whole, $"seed {seed}: the rows were swept");
        }
    }

    /// <summary>Objects over a mapping that comes out of a backup, which was made while they were written.</summary>
    private static async Task<ObjectsWorld> RestoreAsync(
        Random random, List<Upload> uploads, bool isVersioned = false, bool hasUndo = false)
    {
        var world = await ObjectsWorld.CreateAsync();
        var metadataStore = world.LoseMetadata();
        (await world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default)).Error
            .ShouldBe(ObjectError.None);
        if (isVersioned)
        {
            await world.SetVersioningAsync(VersioningMode.Enabled);
        }

        if (hasUndo)
        {
            await metadataStore.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        }

        await StepAsync(world, random, uploads, 20);

        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, await BackupAsync(world, metadataStore, random, uploads));
        await metadataStore.DisposeAsync();
        world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
        world.UseMetadata(await BackupTesting.OpenAsync(disk, time: world.Routing.Time));
        return world;
    }

    private static async Task<byte[]> BackupAsync(
        ObjectsWorld world, InMemoryMetadataStore metadataStore, Random random, List<Upload> uploads)
    {
        using var backup = new MemoryStream();
        var header = new BackupHeader(MetadataSamples.Time, metadataStore.ShardCount, null, null)
        {
            Level = CommandLevel.Newest,
        };
        await MetadataBackup.WriteAsync(backup, header, OpenAsync, NullLogger.Instance, default);
        await world.CollectGarbageAsync();
        return backup.ToArray();

        async ValueTask<IShardSnapshot> OpenAsync(int shard, CancellationToken token)
        {
            await StepAsync(world, random, uploads, random.Next(12));
            if (metadataStore.Trash.Policy is not null)
            {
                await UndoTests.RestoreAsync(world, metadataStore);
            }

            var state = metadataStore.States[shard];
            return new Moment(state.AppliedIndex, state.Items());
        }
    }

    private static async Task ShouldBeWholeAsync(ObjectsWorld world, HashSet<Name> names, string after)
    {
        await world.CollectGarbageAsync();
        names.Except(await WholeAsync(world)).ShouldBeEmpty(after);
    }

    /// <summary>Versions whose blobs are there, with all that they are made of.</summary>
    private static async Task<HashSet<Name>> WholeAsync(ObjectsWorld world)
    {
        var verifier = new MetadataVerifier(
            world.Metadata, world.Routing.Router, world.Routing.Time, NullLogger<MetadataVerifier>.Instance);
        var report = await verifier.RunAsync(
            new VerifyOptions { BlobsPerSecond = 0, BytesPerSecond = 0 }, seen: null, default);
        var broken = report.Faults
            .Where(fault => fault is { UploadId: null, Kind: not MetadataFaultKind.HolderMissing })
            .Select(fault => new Name(Encoding.UTF8.GetString(fault.Key.Span), fault.Version));
        return [.. (await NamesAsync(world)).Keys.Except(broken)];
    }

    private static async Task<Dictionary<Name, ObjectVersion>> NamesAsync(ObjectsWorld world)
    {
        var bucket = await world.Metadata.FindBucketAsync(ObjectsWorld.Bucket, default);
        var page = await world.Metadata.ListVersionsAsync(
            bucket!, new VersionListQuery(default, default, default, null, 1000), default);
        page.IsTruncated.ShouldBeFalse();
        return page.Items
            .Where(item => item.Version!.Kind == VersionKind.Object)
            .ToDictionary(
                item => new Name(Encoding.UTF8.GetString(item.Key.Span), item.Version!.Number), i => i.Version!);
    }

    /// <summary>One version after the other, in any order.</summary>
    private static async Task DeleteAllAsync(ObjectsWorld world, Random random, HashSet<Name> whole)
    {
        var bucket = await world.Metadata.FindBucketAsync(ObjectsWorld.Bucket, default);
        foreach (var (name, version) in (await NamesAsync(world)).OrderBy(_ => random.Next()))
        {
            var gone = await world.Metadata.DeleteVersionAsync(
                bucket!, MetadataSamples.Key(name.Key), VersionRef.Of(version), default, default);
            gone.Error.ShouldBe(MetadataError.None);
            whole.Remove(name);
            await ShouldBeWholeAsync(world, whole, $"{name} was deleted");
        }
    }

    private static async Task StepAsync(ObjectsWorld world, Random random, List<Upload> uploads, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await StepAsync(world, random, uploads);
        }
    }

    private static async Task StepAsync(ObjectsWorld world, Random random, List<Upload> uploads)
    {
        string key = Keys[random.Next(Keys.Length)];
        string other = Keys[random.Next(Keys.Length)];
        byte[] bytes = RouterWorld.Bytes(random.Next(3) == 0 ? 9000 : 50, seed: random.Next());
        bool isThere = (await world.Store.FindObjectAsync(Path(key), default)).Error == ObjectError.None;
        switch (random.Next(12))
        {
            case 0 or 1:
                await world.PutAsync(key, bytes);
                break;
            case 2 or 3 when isThere:
                await world.CopyAsync(key, other);
                break;
            case 4 or 5 when isThere:
                await world.AppendAsync(key, bytes);
                break;
            case 6 when isThere && key != other:
                await world.RenameAsync(key, other);
                break;
            case 7:
                await world.Store.DeleteObjectAsync(Path(key), Deletion, default);
                await world.CollectGarbageAsync();
                break;
            case 8:
                var begun = new Upload(other, await world.BeginUploadAsync(other));
                uploads.Add(begun);
                await world.PutPartAsync(other, begun.Id, 1, bytes);
                break;
            case 9 or 10 when isThere && uploads.Count > 0:
                var into = uploads[^1];
                await world.SharePartAsync(key, into.Key, into.Id, 2);
                await CompleteAsync(world, into);
                break;
            case 11 when uploads.Count > 0:
                await CompleteAsync(world, uploads[random.Next(uploads.Count)]);
                break;
            default:
                await world.GarbageCollector.RunOnceAsync(default);
                break;
        }
    }

    private static async Task CompleteAsync(ObjectsWorld world, Upload upload)
    {
        var parts = await world.Store.ListPartsAsync(Path(upload.Key), upload.Id, 0, 1000, default);
        if (parts.Value is { Parts.Count: > 0 } found)
        {
            await world.CompleteAsync(upload.Key, upload.Id, found.Parts);
        }
    }

    private readonly record struct Name(string Key, ulong Version);

    private sealed record Upload(string Key, string Id);

    /// <summary>A shard as it was.</summary>
    private sealed class Moment(long index, IReadOnlyList<ShardItem> items) : IShardSnapshot
    {
        private const int PageItems = 50;

        public long Index => index;

        public ValueTask<IReadOnlyList<ShardItem>> ReadAsync(
            ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token) =>
            ValueTask.FromResult<IReadOnlyList<ShardItem>>(
                [.. items.Where(item => item.Key.Span.SequenceCompareTo(after.Span) > 0).Take(PageItems)]);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
