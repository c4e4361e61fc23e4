using Ambry.Metadata;
using Ambry.Metadata.Storage.Engine;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Engine;

[Trait("Speed", "Slow")]
public sealed class ShardEngineTests(ITestOutputHelper output)
{
    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_changes_folds_and_stops_leave_what_a_dictionary_has(int seed)
    {
        var disk = new EngineDisk();
        var random = NewRandom(seed);
        var model = new EngineModel(disk, random);
        var engine = await model.OpenAsync();
        for (var round = 0; round < 15; round++)
        {
            model.ApplyRandom(engine, random.Next(1, 300), random.Next(2) == 0 ? 300 : 3000);
            switch (random.Next(4))
            {
                case 0:
                    await engine.FlushAsync(None);
                    engine.MemtableCount.ShouldBe(0);
                    break;
                case 1:
                    await engine.DisposeAsync();
                    engine = await model.OpenAsync();
                    engine.FlushedIndex.ShouldBe(model.NextIndex - 1);
                    break;
                case 2:
                    await engine.CloseAsync();
                    disk.PowerCycle(random);
                    engine = await model.OpenAsync();
                    await model.ShouldMatchAsync(engine, model.StateAt(engine.FlushedIndex));
                    model.Replay(engine);
                    break;
                default:
                    break;
            }

            await model.ShouldMatchAsync(engine);
        }

        await engine.DisposeAsync();
    }

    [Fact]
    public async Task An_index_that_was_applied_is_ignored()
    {
        var model = new EngineModel(new EngineDisk(), NewRandom(1));
        await using var engine = await model.OpenAsync();
        model.Apply(engine, EngineModel.Set("a", "1"));
        engine.Apply(1, [EngineModel.Set("a", "2")]);
        await model.ShouldMatchAsync(engine);
        await engine.FlushAsync(None);
        engine.Apply(1, [EngineModel.Set("a", "2")]);
        await model.ShouldMatchAsync(engine);
    }

    /// <summary>
    /// 1,024 bytes that share 1,020: separators are as long as keys, leaves split by bytes, few keys fill a directory
    /// page. Random changes, folds, kills and clean ends over them.
    /// </summary>
    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    public async Task Random_changes_of_the_longest_keys_leave_what_a_dictionary_has(int seed)
    {
        var disk = new EngineDisk();
        var random = NewRandom(seed);
        var model = new EngineModel(disk, random);
        var engine = await model.OpenAsync();
        string shared = new('k', 1020);
        var most = 0;
        for (var round = 0; round < 12; round++)
        {
            // It grows, and then shrinks until leaves are joined again.
            double removes = round < 7 ? 0.2 : 0.9;
            for (var i = 0; i < 150; i++)
            {
                model.Apply(engine, [.. Enumerable.Range(0, 4).Select(_ => random.NextDouble() < removes
                    ? EngineModel.Remove(shared + $"{random.Next(700):d4}")
                    : EngineModel.Set(shared + $"{random.Next(700):d4}", model.Value()))]);
            }

            if (random.Next(3) > 0)
            {
                await engine.FlushAsync(None);
                most = Math.Max(most, engine.LeafCount);
            }

            if (random.Next(2) == 0)
            {
                await engine.CloseAsync();
                disk.PowerCycle(random);
                engine = await model.OpenAsync();
                await model.ShouldMatchAsync(engine, model.StateAt(engine.FlushedIndex));
                model.Replay(engine);
            }

            await model.ShouldMatchAsync(engine);
        }

        await engine.FlushAsync(None);
        engine.LeafCount.ShouldBeLessThan(most);
        await model.ShouldMatchAsync(engine);
        await engine.DisposeAsync();
    }

    [Fact]
    public async Task Long_keys_that_differ_in_their_last_bytes_stay_apart()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, NewRandom(5));
        var engine = await model.OpenAsync();
        for (var i = 0; i < 2000; i += 10)
        {
            var first = i;
            model.Apply(engine, [.. Enumerable.Range(0, 10).Select(j => LongKey((first + j) * 31 % 2000))]);
        }

        await engine.FlushAsync(None);
        engine.LeafCount.ShouldBeGreaterThan(15);
        await model.ShouldMatchAsync(engine);
        await engine.DisposeAsync();
        engine = await model.OpenAsync();
        await model.ShouldMatchAsync(engine);
        await engine.DisposeAsync();

        static ShardChange LongKey(int i) => EngineModel.Set(new string('k', 1020) + i.ToString("d4"), $"{i}");
    }

    [Fact]
    public async Task Leaves_split_when_they_grow_and_join_when_they_shrink()
    {
        var model = new EngineModel(new EngineDisk(), NewRandom(6));
        await using var engine = await model.OpenAsync();
        for (var i = 0; i < 5000; i++)
        {
            model.Apply(engine, EngineModel.Set($"{i * 7 % 5000:d5}", model.Value()));
        }

        await engine.FlushAsync(None);
        engine.LeafCount.ShouldBeInRange(5000 / 128, 5000 / 48);
        for (var i = 0; i < 5000; i++)
        {
            if (i % 50 != 0)
            {
                model.Apply(engine, EngineModel.Remove($"{i:d5}"));
            }
        }

        await engine.FlushAsync(None);
        await model.ShouldMatchAsync(engine);
        engine.LeafCount.ShouldBeLessThan(10);
    }

    [Fact]
    public async Task A_directory_of_several_pages_survives_a_restart()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, NewRandom(7)) { Options = new ShardEngineOptions() };
        var engine = await model.OpenAsync();
        const int Count = 30_000;
        for (var i = 0; i < Count; i += 100)
        {
            model.Apply(engine, [.. Entry(i).Select(key => EngineModel.Set(key, "v"))]);
        }

        await engine.FlushAsync(None);
        engine.LeafCount.ShouldBeGreaterThan(LeafLimits.DirectoryEntriesMax);
        await engine.DisposeAsync();
        engine = await model.OpenAsync();
        await model.ShouldMatchAsync(engine);
        for (var i = 0; i < Count; i += 100)
        {
            model.Apply(engine, [.. Entry(i).Select(EngineModel.Remove)]);
        }

        await engine.DisposeAsync();
        engine = await model.OpenAsync();
        await model.ShouldMatchAsync(engine);
        engine.LeafCount.ShouldBe(1);
        await engine.DisposeAsync();

        static IEnumerable<string> Entry(int first) =>
            Enumerable.Range(first, 100).Select(i => $"{i * 7L % Count:d5}");
    }

    [Fact]
    public async Task A_listing_reads_as_many_leaves_as_its_page_fills()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, NewRandom(8)) { Options = new ShardEngineOptions() };
        var engine = await model.OpenAsync();
        for (var i = 0; i < 20_000; i++)
        {
            model.Apply(engine, EngineModel.Set($"{i * 7 % 20_000:d5}", "some value"));
        }

        await engine.DisposeAsync();
        engine = await model.OpenAsync();
        var page = await engine.ScanAsync(EngineModel.Bytes("05000"), default, 1000, None);
        page.Count.ShouldBe(1000);
        engine.LeavesRead.ShouldBeLessThan((1000 / 48) + 2);
        await engine.DisposeAsync();
    }

    /// <summary>While the commit that ends a fold is held up, what it has merged lets as much in.</summary>
    [Fact]
    public async Task What_a_fold_has_merged_makes_room_before_the_fold_has_ended()
    {
        var disk = new EngineDisk { SyncGate = new SemaphoreSlim(1) };
        var model = new EngineModel(disk, NewRandom(14))
        {
            Options = new ShardEngineOptions { FlushEntries = 30, MemtableEntriesMax = 80, LeavesPerTransaction = 1 },
        };
        await using var engine = await model.OpenAsync();
        await disk.SyncGate.WaitAsync();
        model.Apply(engine, [.. Enumerable.Range(0, 40).Select(i => EngineModel.Set($"{i}", "v"))]);
        await engine.WaitForRoomAsync(None);
        engine.MemtableCount.ShouldBe(40);
        model.Apply(engine, [.. Enumerable.Range(0, 40).Select(i => EngineModel.Set($"{i}", "w"))]);
        var room = engine.WaitForRoomAsync(None).AsTask();
        room.IsCompleted.ShouldBeFalse();
        disk.SyncGate.Release();
        await room;
        await model.ShouldMatchAsync(engine);
    }

    [Fact]
    public async Task A_long_overlay_asks_the_caller_to_wait_and_folds()
    {
        var disk = new EngineDisk { SyncGate = new SemaphoreSlim(1) };
        var model = new EngineModel(disk, NewRandom(9))
        {
            Options = new ShardEngineOptions { FlushEntries = 10, MemtableEntriesMax = 50 },
        };
        await using var engine = await model.OpenAsync();
        await disk.SyncGate.WaitAsync();
        for (var i = 0; i < 60; i++)
        {
            model.Apply(engine, EngineModel.Set($"{i}", "v"));
        }

        var room = engine.WaitForRoomAsync(None).AsTask();
        room.IsCompleted.ShouldBeFalse();
        disk.SyncGate.Release();
        await room;
        engine.MemtableCount.ShouldBeLessThan(50);
    }

    [Fact]
    public async Task Age_alone_folds()
    {
        var disk = new EngineDisk { SyncGate = new SemaphoreSlim(1) };
        var model = new EngineModel(disk, NewRandom(10));
        await using var engine = await model.OpenAsync();
        model.Apply(engine, EngineModel.Set("a", "1"));
        engine.FlushedIndex.ShouldBe(0);
        model.Time.Advance(model.Options.FlushAgeMax);

        // Nobody asked for a fold, and the redo file is being synced.
        await disk.SyncReached.Task;
    }

    [Fact]
    public async Task A_cached_look_up_does_not_wait_for_a_fold_under_way()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, NewRandom(11));
        await using var engine = await model.OpenAsync();
        model.Apply(engine, EngineModel.Set("a", "1"));
        await engine.FlushAsync(None);
        await engine.GetAsync(EngineModel.Bytes("a"), None);

        disk.SyncGate = new SemaphoreSlim(0);
        model.Apply(engine, EngineModel.Set("b", "2"));
        var flush = engine.FlushAsync(None).AsTask();
        await disk.SyncReached.Task;
        var cached = engine.GetAsync(EngineModel.Bytes("a"), None);
        cached.IsCompletedSuccessfully.ShouldBeTrue();
        (await cached).ShouldNotBeNull();
        flush.IsCompleted.ShouldBeFalse();
        disk.SyncGate.Release();
        await flush;
    }

    [Fact]
    public async Task An_absent_key_is_answered_without_a_leaf_read()
    {
        var options = new ShardEngineOptions { CacheBytes = 1 };
        var model = new EngineModel(new EngineDisk(), NewRandom(12)) { Options = options };
        await using var engine = await model.OpenAsync();
        for (var i = 0; i < 2000; i++)
        {
            model.Apply(engine, EngineModel.Set($"{i:d5}", "value"));
        }

        await engine.FlushAsync(None);
        var before = engine.LeavesRead;
        for (var i = 0; i < 1000; i++)
        {
            (await engine.GetAsync(EngineModel.Bytes($"{i:d5}x"), None)).ShouldBeNull();
        }

        (engine.LeavesRead - before).ShouldBeLessThan(60);
    }

    [Fact]
    public async Task The_first_key_of_each_folder_is_answered_without_a_leaf_read()
    {
        var options = new ShardEngineOptions { CacheBytes = 1 };
        var model = new EngineModel(new EngineDisk(), NewRandom(13)) { Options = options };
        await using var engine = await model.OpenAsync();
        for (var i = 0; i < 4000; i++)
        {
            model.Apply(engine, EngineModel.Set($"folder-{i / 200:d3}/{i % 200:d3}", "value"));
        }

        await engine.FlushAsync(None);
        var before = engine.LeavesRead;
        for (var i = 0; i < 20; i++)
        {
            var first = await engine.PeekAsync(EngineModel.Bytes($"folder-{i:d3}"), default, None);
            first!.Value.Key.ToArray().ShouldBe(EngineModel.Bytes($"folder-{i:d3}/000"));
        }

        (engine.LeavesRead - before).ShouldBe(0);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1 << 20, true)]
    public async Task The_cache_grows_with_the_shard_if_memory_allows(int growthBytes, bool isCached)
    {
        var options = new ShardEngineOptions { CacheBytes = 1, CacheGrowthBytes = growthBytes };
        var model = new EngineModel(new EngineDisk(), NewRandom(15)) { Options = options };
        await using var engine = await model.OpenAsync();
        model.Apply(engine, [.. Enumerable.Range(0, 2000).Select(i => EngineModel.Set($"{i:d5}", "v"))]);
        await engine.FlushAsync(None);
        await engine.ScanAsync(default, default, 2000, None);
        var before = engine.LeavesRead;

        await engine.ScanAsync(default, default, 2000, None);

        (engine.LeavesRead == before).ShouldBe(isCached);
    }

    private Random NewRandom(int seed)
    {
        output.WriteLine($"seed {seed}");
        return new Random(seed);
    }
}
