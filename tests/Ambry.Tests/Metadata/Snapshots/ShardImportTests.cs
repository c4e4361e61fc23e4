using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Ambry.Tests.Metadata.Engine;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Snapshots;

public sealed class ShardImportTests(ITestOutputHelper output)
{
    private const string Folder = "m/s0";

    private static readonly ShardEngineOptions Options = new() { CheckpointLogBytes = 256 << 10 };

    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 97)]
    [InlineData(4, 5000)]
    [InlineData(5, 40_000)]
    public async Task What_was_imported_opens_equal_and_goes_on_from_its_index(int seed, int count)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        var state = RandomState(random, count);
        var disk = new SimDisk();
        await ImportAsync(disk, state, index: 70_001, random);
        disk = disk.Crash(seed);

        var engine = await OpenAsync(disk, oldestIndex: 70_002);
        engine.FlushedIndex.ShouldBe(70_001);
        engine.WasRebuilt.ShouldBeFalse();
        (await engine.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(state);

        for (int i = 0; i < 300; i++)
        {
            byte[] key = EngineModel.Bytes($"key/{random.Next(60_000):d6}");
            state[key] = EngineModel.Bytes($"new-{i}");
            engine.Apply(70_002 + i, [new ShardChange(key, state[key])]);
        }

        await engine.FlushAsync(None);
        (await engine.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(state);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task Keys_that_do_not_rise_are_refused()
    {
        var disk = new SimDisk();
        await using var import = await BeginAsync(disk);
        await import.AppendAsync([Item("b"), Item("c")], None);
        await Should.ThrowAsync<ArgumentException>(async () => await import.AppendAsync([Item("c")], None));
        await Should.ThrowAsync<ArgumentException>(async () => await import.AppendAsync([Item("a")], None));
    }

    [Fact]
    public async Task An_import_given_up_leaves_nothing()
    {
        var disk = new SimDisk();
        disk.CreateDirectory("m");
        await using (var import = await BeginAsync(disk))
        {
            await import.AppendAsync([Item("b"), Item("c")], None);
        }

        disk.ListFiles(Folder).ShouldBeEmpty();
        disk.ListDirectories("m").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_shard_that_is_there_is_not_imported_over()
    {
        var disk = new SimDisk();
        await ImportAsync(disk, RandomState(new Random(1), 10), 5, new Random(1));
        await Should.ThrowAsync<InvalidOperationException>(async () => await BeginAsync(disk));
    }

    [Fact]
    public async Task A_full_disk_fails_the_import_and_leaves_nothing()
    {
        var disk = new SimDisk { CapacityBytes = 1 << 20 };
        await Should.ThrowAsync<DiskFullException>(
            async () => await ImportAsync(disk, RandomState(new Random(1), 20_000), 5, new Random(1)));
        disk.ListFiles(Folder).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_power_cut_at_every_disk_call_leaves_the_whole_shard_or_one_known_to_be_half_made()
    {
        var state = RandomState(new Random(1), 3000);
        var whole = new SimDisk();
        await ImportAsync(whole, state, 77, new Random(1));
        whole.MutatingCalls.ShouldBeGreaterThan(10);
        int wholes = 0;
        for (int stop = 1; stop <= whole.MutatingCalls + 1; stop++)
        {
            var disk = new SimDisk { StopAtCall = stop };
            try
            {
                await ImportAsync(disk, state, 77, new Random(1));
            }
            catch (IOException)
            {
                disk.MutatingCalls.ShouldBeGreaterThanOrEqualTo(stop);
            }

            disk = disk.Crash(stop);
            var files = new ShardFiles(disk, Folder, 0);
            if (files.Exists && !files.IsHalfMade)
            {
                wholes++;
                var engine = await OpenAsync(disk, oldestIndex: 78);
                engine.FlushedIndex.ShouldBe(77);
                (await engine.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(state);
                await engine.CloseAsync();
                continue;
            }

            if (files.IsHalfMade)
            {
                await Should.ThrowAsync<MetadataLostException>(async () => await OpenAsync(disk, oldestIndex: 78));
                files.IsHalfMade.ShouldBeTrue();
            }

            await ImportAsync(disk, state, 77, new Random(stop));
            await (await OpenAsync(disk, oldestIndex: 78)).CloseAsync();
        }

        wholes.ShouldBeGreaterThan(0);
    }

    internal static SortedDictionary<byte[], byte[]> RandomState(Random random, int count)
    {
        var state = new SortedDictionary<byte[], byte[]>(EngineModel.KeyOrder.Instance);
        while (state.Count < count)
        {
            byte[] value = new byte[random.Next(200) == 0 ? random.Next(100_000) : random.Next(150)];
            random.NextBytes(value);
            state[EngineModel.Bytes($"key/{random.Next(60_000):d6}")] = value;
        }

        return state;
    }

    private static ShardItem Item(string key) => new(EngineModel.Bytes(key), EngineModel.Bytes("v"));

    private static ValueTask<ShardImport> BeginAsync(SimDisk disk) =>
        ShardImport.BeginAsync(disk, Folder, Options, NullLogger.Instance, None);

    private static ValueTask<ShardEngine> OpenAsync(SimDisk disk, long oldestIndex) => ShardEngine.OpenAsync(
        disk,
        Folder,
        Options,
        new ReplayLog(oldestIndex, _ => ValueTask.CompletedTask),
        new FakeTimeProvider(),
        NullLogger.Instance,
        None);

    private static async ValueTask ImportAsync(
        SimDisk disk, SortedDictionary<byte[], byte[]> state, long index, Random random)
    {
        await using var import = await BeginAsync(disk);
        foreach (var chunk in state.Chunk(random.Next(1, 700)))
        {
            await import.AppendAsync([.. chunk.Select(one => new ShardItem(one.Key, one.Value))], None);
        }

        await import.CompleteAsync(index, None);
    }
}
