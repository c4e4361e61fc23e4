using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Ambry.Tests.Metadata.Snapshots;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Engine;

/// <summary>The engine with deltas from its first leaf on, a short delta log and little memory.</summary>
public sealed class DeltaLogTests
{
    private const string DataFile = "s0/shard.db";

    private static readonly ShardEngineOptions Small = new()
    {
        DeltaLeavesMin = 0,
        DeltaBytes = 0,
        CacheBytes = 1,
        LeavesPerTransaction = 2,
        CheckpointLogBytes = 64 << 10,
    };

    private readonly EngineDisk _disk = new() { HasCache = true };

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, TestForm.Count(2, inLongForm: 60))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Power_cuts_full_disks_and_snapshots_leave_what_a_dictionary_has(int seed)
    {
        var random = new Random(seed);
        var options = Small with { CacheBytes = seed % 3 * 60_000, HintBytes = seed % 2 == 0 ? 4000 : 1 << 20 };
        var model = new EngineModel(_disk, random) { Options = options };
        var engine = await FillAsync(model, 1500);
        var snapshots = new Queue<IShardSnapshot>();
        long retired = 0;
        for (int round = 0; round < 50; round++)
        {
            model.ApplyRandom(engine, random.Next(1, 50), 1500);
            var range = Enumerable.Range(random.Next(1500), random.Next(4) == 0 ? random.Next(300) : 0);
            bool removes = random.Next(2) == 0;
            model.Apply(engine, [.. range.Select(i => removes ? EngineModel.Remove(Key(i)) : Set(i, model.Value()))]);
            int fate = random.Next(8);
            while (snapshots.Count > (fate == 0 ? 0 : 2))
            {
                await using var oldest = snapshots.Dequeue();
                (await oldest.ReadAllAsync(() => 50_000)).ShouldBe(model.StateAt(oldest.Index));
            }

            if (fate == 0)
            {
                engine = await CutPowerAsync(model, engine, random);
            }
            else if (fate == 1)
            {
                await FlushOnFullDiskAsync(engine, random.Next(2) == 0 ? DataFile : "s0/shard.redo");
            }
            else
            {
                await engine.FlushAsync(default);
            }

            if (fate is 2 or 3)
            {
                snapshots.Enqueue(await engine.TakeAsync(default));
            }

            retired = Math.Max(retired, engine.Flushed.Store.Deltas.First);
            await ShouldFindAsync(model, engine, Enumerable.Range(0, 100).Select(_ => random.Next(1500)));
            await model.ShouldMatchAsync(engine);
        }

        retired.ShouldBeGreaterThan(10);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task Scattered_changes_write_a_quarter_and_the_file_stops_growing()
    {
        var (rewriting, _) = await MeasureAsync(new() { DeltaLeavesMin = int.MaxValue }, flushes: 2);
        var (deferring, growth) = await MeasureAsync(new() { DeltaLeavesMin = 0 }, flushes: 50);

        deferring.ShouldBeLessThan(rewriting / 4);
        growth.ShouldBeLessThan(1.02);

        static async Task<(long Bytes, double Growth)> MeasureAsync(ShardEngineOptions options, int flushes)
        {
            var (disk, random) = (new EngineDisk(), new Random(1));
            var model = new EngineModel(disk, random) { Options = options };
            await using var engine = await FillAsync(model, 28_000);
            (long written, long stored) = (0, 0);
            for (int flush = 0; flush < 2 * flushes; flush++)
            {
                (written, stored) = flush == flushes ? (disk.BytesWritten, engine.StoredBytes) : (written, stored);
                model.Apply(engine, [.. Enumerable.Range(0, 200).Select(_ => Set(random.Next(28_000), model.Value()))]);
                await engine.FlushAsync(default);
            }

            await using var snapshot = await engine.TakeAsync(default);
            (await snapshot.ReadAllAsync(() => 1 << 20)).ShouldBe(model.State);
            return ((disk.BytesWritten - written) / flushes, (double)engine.StoredBytes / stored);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Leaves_and_deltas_are_read_without_a_query(bool restarts)
    {
        var model = NewModel();
        var engine = await FillAsync(model, 1000);
        model.ApplyRandom(engine, 20, 1000);
        await engine.FlushAsync(default);
        if (restarts)
        {
            await engine.DisposeAsync();
            engine = await model.OpenAsync();
        }

        long before = engine.Flushed.Store.Queries;
        await ShouldFindAsync(model, engine, Enumerable.Range(0, 1000).Select(i => i * 137 % 1000));
        await model.ShouldMatchAsync(engine);

        LeavesOf(engine).Sum(leaf => leaf.Deltas.Length).ShouldBeGreaterThan(20);
        engine.Flushed.Store.Queries.ShouldBe(before);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task A_look_up_that_a_flush_overtakes_does_not_miss_a_key_that_has_moved()
    {
        var model = NewModel();
        await using var engine = await FillAsync(model, 192);
        await ShouldFindAsync(model, engine, [150]);
        _disk.BeforeCachedRead = () =>
        {
            _disk.BeforeCachedRead = null;
            model.Apply(engine, [.. Enumerable.Range(0, 200).Select(i => EngineModel.Set($"a{i}", "splits"))]);
            BlockingIo.Wait(engine.FlushAsync(default));
        };

        await ShouldFindAsync(model, engine, [90]);

        _disk.BeforeCachedRead.ShouldBeNull();
    }

    [Fact]
    public async Task A_damaged_delta_never_shows_the_value_that_it_replaced()
    {
        var model = NewModel();
        var engine = await FillAsync(model, 300);
        model.Apply(engine, Set(7, "damage-me"));
        await engine.DisposeAsync();
        _disk.Flip(DataFile, _disk.Bytes(DataFile).AsSpan().IndexOf("damage-me"u8));

        engine = await model.OpenAsync(oldestReplayableIndex: 3);
        await Should.ThrowAsync<ShardFailedException>(() => ShouldFindAsync(model, engine, [7]));
        await engine.DisposeAsync();

        await using var damaged = await model.OpenAsync(oldestReplayableIndex: 3);
        await Should.ThrowAsync<CorruptRecordException>(() => ShouldFindAsync(model, damaged, [7]));
        await ShouldFindAsync(model, damaged, [8, 200]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_lost_delta_index_is_found_at_opening(long block)
    {
        var model = NewModel();
        var engine = await FillAsync(model, 300);
        model.Apply(engine, Set(7, "first"));
        await engine.FlushAsync(default);
        model.Apply(engine, Set(7, "second"));
        await engine.FlushAsync(default);
        engine.Flushed.Store.Delete("delta_index", block);
        model.Apply(engine);
        await engine.DisposeAsync();

        await Should.ThrowAsync<MetadataLostException>(async () => await model.OpenAsync(oldestReplayableIndex: 5));
    }

    [Fact]
    public async Task The_first_delta_waits_until_older_releases_refuse_the_folder()
    {
        var model = NewModel(Small with { AwaitsDeltaMark = true });
        await using var engine = await FillAsync(model, 300);
        foreach (bool isMarked in (bool[])[false, true])
        {
            model.Apply(engine, Set(7, $"{isMarked}"));
            await engine.FlushAsync(default);
            engine.Flushed.Store.Deltas.IsAbsent.ShouldBe(!isMarked);
            engine.AllowDeltas();
        }
    }

    [Fact]
    public async Task A_replaced_setting_leaves_the_file_with_its_flush()
    {
        var model = NewModel();
        await using var engine = await FillAsync(model, 300);
        foreach (string value in (string[])["plain-secret", "sealed-value"])
        {
            model.Apply(engine, new ShardChange(StateKeys.Setting("key"), EngineModel.Bytes(value)));
            await engine.FlushAsync(default);
        }

        _disk.Bytes(DataFile).AsSpan().IndexOf("plain-secret"u8).ShouldBe(-1);
    }

    [Fact]
    public async Task A_queue_of_large_rows_leaves_no_empty_leaves()
    {
        var model = NewModel();
        await using var engine = await model.OpenAsync();
        model.Apply(engine, [.. Enumerable.Range(0, 40).Select(i => Set(i, new string('v', 20_000)))]);
        await engine.FlushAsync(default);

        model.Apply(engine, [.. Enumerable.Range(0, 40).Select(i => EngineModel.Remove(Key(i)))]);
        await engine.FlushAsync(default);

        engine.LeafCount.ShouldBe(1);
    }

    [Fact]
    public async Task A_shard_that_shrinks_returns_to_the_format_without_deltas()
    {
        var model = NewModel(Small with { DeltaLeavesMin = 8 });
        await using var engine = await FillAsync(model, 1000);
        model.ApplyRandom(engine, 20, 1000);
        await engine.FlushAsync(default);
        engine.Flushed.Store.Deltas.IsAbsent.ShouldBeFalse();

        for (int flush = 0; flush < 3; flush++)
        {
            model.Apply(engine, [.. Enumerable.Range(0, 700).Select(i => EngineModel.Remove(Key(i)))]);
            await engine.FlushAsync(default);
        }

        engine.Flushed.Store.Deltas.IsAbsent.ShouldBeTrue();
        await model.ShouldMatchAsync(engine);
    }

    [Fact]
    public async Task Filters_and_fences_stay_within_their_budget()
    {
        var model = NewModel(Small with { HintBytes = 5000 });
        await using var engine = await FillAsync(model, 5000);
        LeavesOf(engine).Sum(LeafHints.BytesOf).ShouldBeInRange(2500, 5000);

        await model.ShouldMatchAsync(engine);

        LeavesOf(engine).Sum(LeafHints.BytesOf).ShouldBeInRange(2500, 5000);
    }

    private static string Key(int number) => $"key/{number:d6}";

    private static ShardChange Set(int number, string value) => EngineModel.Set(Key(number), value);

    private static IEnumerable<LeafRef> LeavesOf(ShardEngine engine) =>
        engine.Flushed.Directory.Pages.SelectMany(page => page.Leaves);

    private static async Task<ShardEngine> FillAsync(EngineModel model, int keys)
    {
        var engine = await model.OpenAsync();
        model.Apply(engine, [.. Enumerable.Range(0, keys).Select(i => Set(i, model.Value()))]);
        await engine.FlushAsync(default);
        return engine;
    }

    private static async Task ShouldFindAsync(EngineModel model, ShardEngine engine, IEnumerable<int> numbers)
    {
        foreach (byte[] key in numbers.Select(number => EngineModel.Bytes(Key(number))))
        {
            string? found = await engine.GetAsync(key, default) is { } value ? Convert.ToHexString(value.Span) : null;
            found.ShouldBe(model.State.TryGetValue(key, out byte[]? expected) ? Convert.ToHexString(expected) : null);
        }
    }

    private EngineModel NewModel(ShardEngineOptions? options = null) =>
        new(_disk, new Random(1)) { Options = options ?? Small };

    private async Task FlushOnFullDiskAsync(ShardEngine engine, string file)
    {
        _disk.Fault = (call, path) => call == "write" && path == file ? new DiskFullException("full", null) : null;
        await Should.ThrowAsync<DiskFullException>(async () => await engine.FlushAsync(default));
        _disk.Fault = null;
    }

    private async Task<ShardEngine> CutPowerAsync(EngineModel model, ShardEngine engine, Random random)
    {
        _disk.StopAfter(random.Next(30));
        await engine.DisposeAsync();
        _disk.PowerCycle(random);
        var next = await model.OpenAsync(oldestReplayableIndex: engine.FlushedIndex + 1);
        await model.ShouldMatchAsync(next, model.StateAt(next.FlushedIndex));
        model.Replay(next);
        return next;
    }
}
