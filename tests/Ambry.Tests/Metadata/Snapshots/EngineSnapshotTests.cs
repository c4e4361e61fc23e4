using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Tests.Metadata.Engine;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Snapshots;

[Trait("Speed", "Slow")]
public sealed class EngineSnapshotTests(ITestOutputHelper output)
{
    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public async Task Snapshots_held_across_folds_kills_and_each_other_are_the_state_at_their_index(int seed)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        var disk = new EngineDisk();
        var model = new EngineModel(disk, random);
        var engine = await model.OpenAsync();
        var held = new List<IShardSnapshot>();
        for (int step = 0; step < 60; step++)
        {
            switch (random.Next(10))
            {
                case 0 or 1 or 2 or 3:
                    model.ApplyRandom(engine, random.Next(1, 120), 1500, random.Next(4) * 0.25);
                    break;
                case 4 or 5:
                    await engine.FlushAsync(None);
                    break;
                case 6 when held.Count < 4:
                    long applied = engine.AppliedIndex;
                    held.Add(await (step % 2 == 0 ? engine.TakeAsync(None) : engine.CaptureAsync(None)));
                    held[^1].Index.ShouldBe(applied);
                    break;
                case 7 when held.Count > 0:
                    await ShouldBeTheStateAsync(held[random.Next(held.Count)], model, random);
                    break;
                case 8 when held.Count > 0:
                    int released = random.Next(held.Count);
                    await ShouldBeTheStateAsync(held[released], model, random);
                    await held[released].DisposeAsync();
                    held.RemoveAt(released);
                    break;
                case 9 when random.Next(3) == 0:
                    await engine.CloseAsync();
                    disk.PowerCycle(random);
                    held.Clear();
                    engine = await model.OpenAsync();
                    model.Replay(engine);
                    break;
            }
        }

        await model.ShouldMatchAsync(engine);
        foreach (var snapshot in held)
        {
            await ShouldBeTheStateAsync(snapshot, model, random);
            await snapshot.DisposeAsync();
        }

        await ShouldLeaveNoLeavesAsync(engine, model);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task A_snapshot_of_an_empty_shard_is_empty_and_stays_so()
    {
        var model = new EngineModel(new EngineDisk(), new Random(1));
        await using var engine = await model.OpenAsync();
        await using var snapshot = await engine.TakeAsync(None);
        model.ApplyRandom(engine, 300, 900);
        await engine.FlushAsync(None);

        snapshot.Index.ShouldBe(0);
        (await snapshot.ReadAsync(default, 1 << 20, None)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_page_is_about_as_big_as_asked_for_never_empty_before_the_end_and_can_be_asked_again()
    {
        var model = new EngineModel(new EngineDisk(), new Random(1));
        await using var engine = await model.OpenAsync();
        for (int i = 0; i < 500; i++)
        {
            model.Apply(engine, EngineModel.Set($"key/{i:d4}", new string('v', 90)));
        }

        await using var snapshot = await engine.TakeAsync(None);
        (await snapshot.ReadAsync(default, 1, None)).Count.ShouldBe(1);
        var page = await snapshot.ReadAsync(EngineModel.Bytes("key/0100"), 10_000, None);
        page[0].Key.ToArray().ShouldBe(EngineModel.Bytes("key/0101"));
        page.Sum(item => item.Key.Length + item.Value.Length).ShouldBeInRange(8_000, 10_000);
        var again = await snapshot.ReadAsync(EngineModel.Bytes("key/0100"), 10_000, None);
        again.Select(item => Convert.ToHexString(item.Key.Span))
            .ShouldBe(page.Select(item => Convert.ToHexString(item.Key.Span)));
        (await snapshot.ReadAsync(EngineModel.Bytes("key/0499"), 10_000, None)).ShouldBeEmpty();
    }

    [Fact]
    public async Task What_a_stop_left_held_is_dropped_by_the_first_folds_after_it()
    {
        var random = new Random(3);
        var disk = new EngineDisk();
        var model = new EngineModel(disk, random);
        var engine = await model.OpenAsync();
        model.ApplyRandom(engine, 2000, 4000, removes: 0);
        await using var snapshot = await engine.TakeAsync(None);
        model.ApplyRandom(engine, 2000, 4000);
        await engine.FlushAsync(None);
        engine.KeptLeaves.Pinned.ShouldBeGreaterThan(20);
        await engine.CloseAsync();
        disk.PowerCycle(random);

        engine = await model.OpenAsync();
        engine.KeptLeaves.Garbage.ShouldBeGreaterThan(20);
        await ShouldLeaveNoLeavesAsync(engine, model);
        await engine.DisposeAsync();
        engine = await model.OpenAsync();
        engine.KeptLeaves.ShouldBe((0, 0));
        await model.ShouldMatchAsync(engine);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task A_leaf_rewritten_again_and_again_is_held_once()
    {
        var model = new EngineModel(new EngineDisk(), new Random(4));
        await using var engine = await model.OpenAsync();
        model.Apply(engine, EngineModel.Set("a", "1"));
        await using var snapshot = await engine.TakeAsync(None);
        for (int i = 0; i < 20; i++)
        {
            model.Apply(engine, EngineModel.Set("a", $"{i}"));
            await engine.FlushAsync(None);
        }

        engine.KeptLeaves.ShouldBe((1, 0));
    }

    [Fact]
    public async Task A_fold_that_is_thrown_away_holds_and_drops_nothing()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, new Random(5));
        var engine = await model.OpenAsync();
        model.ApplyRandom(engine, 2000, 4000, removes: 0);
        await using var first = await engine.TakeAsync(None);
        model.ApplyRandom(engine, 2000, 4000);
        await using var second = await engine.TakeAsync(None);
        await first.DisposeAsync();
        engine.KeptLeaves.Garbage.ShouldBeGreaterThan(0);

        model.ApplyRandom(engine, 2000, 4000);
        disk.Fault = (call, _) => call == "reserve" ? new DiskFullException("full", null) : null;
        await Should.ThrowAsync<DiskFullException>(async () => await engine.FlushAsync(None));
        disk.Fault = null;
        await ShouldBeTheStateAsync(second, model, new Random(5));
        await engine.FlushAsync(None);
        await ShouldBeTheStateAsync(second, model, new Random(5));
        await second.DisposeAsync();
        await ShouldLeaveNoLeavesAsync(engine, model);
        await model.ShouldMatchAsync(engine);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task A_power_cut_at_every_disk_call_of_folds_under_a_snapshot_leaves_a_whole_state()
    {
        int calls = await RunScriptAsync(seed: 0, stopAfter: long.MaxValue);
        calls.ShouldBeGreaterThan(20);
        for (int stop = 0; stop < calls; stop++)
        {
            await RunScriptAsync(stop, stop);
        }
    }

    [Fact]
    public async Task A_damaged_leaf_is_told_and_the_shard_goes_on()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, new Random(6));
        var engine = await model.OpenAsync();
        for (int i = 0; i < 1000; i++)
        {
            model.Apply(engine, EngineModel.Set($"key/{i:d4}", $"value-{i:d4}"));
        }

        await engine.FlushAsync(None);
        await engine.DisposeAsync();
        disk.Flip("s0/shard.db", disk.Bytes("s0/shard.db").AsSpan().IndexOf("value-0500"u8));
        engine = await model.OpenAsync(oldestReplayableIndex: 900);
        await using var snapshot = await engine.TakeAsync(None);

        (await snapshot.ReadAsync(default, 2000, None)).Count.ShouldBeGreaterThan(50);
        await Should.ThrowAsync<CorruptRecordException>(
            async () => await snapshot.ReadAsync(EngineModel.Bytes("key/0499"), 2000, None));
        engine.HasFailed.ShouldBeFalse();
        (await snapshot.ReadAsync(EngineModel.Bytes("key/0900"), 2000, None)).Count.ShouldBeGreaterThan(50);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task A_snapshot_of_a_closed_shard_says_so_and_can_be_released()
    {
        var model = new EngineModel(new EngineDisk(), new Random(7));
        var engine = await model.OpenAsync();
        model.ApplyRandom(engine, 300, 900);
        var snapshot = await engine.TakeAsync(None);
        await engine.CloseAsync();

        await Should.ThrowAsync<ObjectDisposedException>(async () => await snapshot.ReadAsync(default, 100, None));
        await Should.ThrowAsync<ObjectDisposedException>(async () => await engine.TakeAsync(None));
        await snapshot.DisposeAsync();
    }

    [Fact]
    public async Task Who_stops_waiting_for_a_snapshot_leaves_none_behind()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, new Random(8));
        var engine = await model.OpenAsync();
        model.ApplyRandom(engine, 300, 900);
        disk.SyncGate = new SemaphoreSlim(0);
        using var stop = new CancellationTokenSource();
        var taking = engine.TakeAsync(stop.Token).AsTask();
        await disk.SyncReached.Task;
        await stop.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(taking);
        disk.SyncGate.Release();
        await engine.FlushAsync(None);
        model.ApplyRandom(engine, 300, 900);
        await ShouldLeaveNoLeavesAsync(engine, model);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task Who_gives_up_at_whatever_moment_leaves_no_snapshot_behind()
    {
        var model = new EngineModel(new EngineDisk(), new Random(9));
        await using var engine = await model.OpenAsync();
        model.ApplyRandom(engine, 300, 900);
        await engine.FlushAsync(None);
        for (int i = 0; i < 3000; i++)
        {
            using var stop = new CancellationTokenSource();
            var taking = engine.TakeAsync(stop.Token).AsTask();
            Thread.SpinWait(i % 300);
            stop.Cancel();
            await Task.WhenAny(taking);
            if (taking.IsCompletedSuccessfully)
            {
                await (await taking).DisposeAsync();
            }
        }

        await ShouldLeaveNoLeavesAsync(engine, model);
    }

    private static async ValueTask ShouldBeTheStateAsync(IShardSnapshot snapshot, EngineModel model, Random random)
    {
        var all = await snapshot.ReadAllAsync(() => random.Next(1, 30_000));
        all.ShouldBe(model.StateAt(snapshot.Index));
    }

    /// <summary>A fold later nothing is kept that the directory does not name.</summary>
    private static async ValueTask ShouldLeaveNoLeavesAsync(ShardEngine engine, EngineModel model)
    {
        model.Apply(engine, EngineModel.Set("last", model.NextIndex.ToString()));
        await engine.FlushAsync(None);
        engine.KeptLeaves.ShouldBe((0, 0));
    }

    private static async Task<int> RunScriptAsync(int seed, long stopAfter)
    {
        var random = new Random(7);
        var disk = new EngineDisk();
        var model = new EngineModel(disk, random);
        var engine = await model.OpenAsync();
        model.ApplyRandom(engine, 300, 900, removes: 0);
        await engine.FlushAsync(None);
        long before = disk.Calls;
        disk.StopAfter(stopAfter);
        try
        {
            var snapshot = await engine.TakeAsync(None);
            for (int i = 0; i < 3; i++)
            {
                model.ApplyRandom(engine, 100, 900);
                await engine.FlushAsync(None);
            }

            await snapshot.DisposeAsync();
            model.ApplyRandom(engine, 10, 900);
            await engine.FlushAsync(None);
        }
        catch (IOException) when (stopAfter < long.MaxValue)
        {
            engine.HasFailed.ShouldBeTrue();
        }

        int calls = (int)(disk.Calls - before);
        await engine.CloseAsync();
        disk.PowerCycle(new Random(seed));
        engine = await model.OpenAsync();
        await model.ShouldMatchAsync(engine, model.StateAt(engine.FlushedIndex));
        model.Replay(engine);
        await model.ShouldMatchAsync(engine);
        await ShouldLeaveNoLeavesAsync(engine, model);
        await engine.DisposeAsync();
        return calls;
    }
}
