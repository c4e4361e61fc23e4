using Ambry.Log;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>Random histories of several groups on one log, through every way a process or a machine can end.</summary>
public sealed class RaftLogModelTests(ITestOutputHelper output)
{
    private const int Groups = 4;

    /// <summary>Multiplies the number of histories.</summary>
    private const string TimesVariable = "AMBRY_GROUPLOG_TIMES";

    [Theory]
    [InlineData(DurabilityMode.Group)]
    [InlineData(DurabilityMode.Interval)]
    [InlineData(DurabilityMode.Each)]
    public async Task Nothing_answered_is_lost_and_nothing_replaced_returns_after_a_power_cut(DurabilityMode mode)
    {
        await RunAsync(16, mode, isConcurrent: false, (disk, random) =>
        {
            disk.StopAtCall = disk.MutatingCalls + random.Next(120);
            return broken => broken.Crash(random.Next());
        });
    }

    [Theory]
    [InlineData(DurabilityMode.Group)]
    [InlineData(DurabilityMode.Interval)]
    public async Task Groups_that_write_at_once_lose_nothing_in_a_power_cut(DurabilityMode mode)
    {
        await RunAsync(12, mode, isConcurrent: true, (disk, random) =>
        {
            disk.StopAtCall = disk.MutatingCalls + random.Next(200);
            return broken => broken.Crash(random.Next());
        });
    }

    [Theory]
    [InlineData(DurabilityMode.Group, false)]
    [InlineData(DurabilityMode.Interval, false)]
    [InlineData(DurabilityMode.Group, true)]
    [InlineData(DurabilityMode.Interval, true)]
    public async Task A_failed_sync_loses_nothing_that_was_answered(DurabilityMode mode, bool isKilledFirst)
    {
        await RunAsync(10, mode, isConcurrent: true, (disk, random) =>
        {
            int left = random.Next(60);
            disk.FailedSyncForgets = true;
            disk.SyncFault = path => left-- == 0 && path.Contains("meta/log") ? new IOException("sync failed") : null;
            return isKilledFirst ? broken => Heal(broken.Kill()) : broken => broken.Crash(random.Next());
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_disk_that_is_full_at_times_loses_nothing(bool isConcurrent)
    {
        await RunAsync(8, DurabilityMode.Group, isConcurrent, (disk, random) =>
        {
            disk.CapacityBytes = random.Next(3, 7) * AppendLogOptions.MinSegmentBytes;
            disk.KeepsReservations = random.Next(2) == 0;
            return broken => Heal(broken.Kill());
        });
    }

    [Fact]
    public async Task The_log_in_memory_behaves_alike()
    {
        for (int seed = 0; seed < 10; seed++)
        {
            output.WriteLine($"seed {seed}");
            var model = new RaftLogModel(0, new Random(seed));
            var log = new MemoryRaftLog();
            for (int i = 0; i < 200; i++)
            {
                (await model.ChangeAsync(log)).ShouldBeTrue();
                await model.ShouldBeAsync(log);
            }
        }
    }

    private static SimDisk Heal(SimDisk disk)
    {
        disk.CapacityBytes = long.MaxValue;
        return disk;
    }

    /// <param name="rig">Prepares how a round ends; answers what makes the next disk of it.</param>
    private async Task RunAsync(
        int seeds, DurabilityMode mode, bool isConcurrent, Func<SimDisk, Random, Func<SimDisk, SimDisk>> rig)
    {
        long cut = 0;
        int times = int.TryParse(Environment.GetEnvironmentVariable(TimesVariable), out int given) ? given : 1;
        for (int seed = 0; seed < seeds * times; seed++)
        {
            var random = new Random(seed);
            var models = Enumerable.Range(0, Groups)
                .Select(shard => new RaftLogModel(shard, new Random((seed * 100) + shard)))
                .ToArray();
            try
            {
                cut = Math.Max(cut, await RunSeedAsync(random, models, mode, isConcurrent, rig));
            }
            catch
            {
                output.WriteLine($"seed {seed}, {mode}, concurrent: {isConcurrent}");
                throw;
            }
        }

        cut.ShouldBeGreaterThan(1, "the log was never cut: the test proves less than it says");
    }

    private static async Task<long> RunSeedAsync(
        Random random,
        RaftLogModel[] models,
        DurabilityMode mode,
        bool isConcurrent,
        Func<SimDisk, Random, Func<SimDisk, SimDisk>> rig)
    {
        var disk = new SimDisk();
        var options = RaftLogNode.Small(random.Next(3) * 50_000, random.Next(3) * 3000, random.Next(3) * 20_000);
        for (int round = 0; round < 5; round++)
        {
            await using var node = await RaftLogNode.OpenAsync(disk, Groups, options, RaftLogNode.LogOptions(mode));
            foreach (var model in models)
            {
                await model.ShouldBeAsync(node.For(model.Shard));
            }

            var next = rig(disk, random);
            await (isConcurrent ? WriteAtOnceAsync(node, models) : WriteInTurnAsync(node, models, random));
            if (random.Next(4) == 0)
            {
                await node.DisposeAsync();
            }

            disk = next(disk);
        }

        await using var last = await RaftLogNode.OpenAsync(disk, Groups, options, RaftLogNode.LogOptions(mode));
        foreach (var model in models)
        {
            await model.ShouldBeAsync(last.For(model.Shard));
        }

        return last.Groups.FirstLsn;
    }

    private static async Task WriteInTurnAsync(RaftLogNode node, RaftLogModel[] models, Random random)
    {
        for (int i = 0; i < 150; i++)
        {
            var model = models[Math.Min(random.Next(Groups), random.Next(Groups))];
            if (!await model.ChangeAsync(node.For(model.Shard)))
            {
                return;
            }

            if (i % 25 == 0)
            {
                await ReadsBackAsync(node, model);
            }
        }
    }

    private static async Task WriteAtOnceAsync(RaftLogNode node, RaftLogModel[] models)
    {
        async Task WriteAsync(RaftLogModel model)
        {
            await Task.Yield();
            for (int i = 0; i < 60; i++)
            {
                if (!await model.ChangeAsync(node.For(model.Shard)))
                {
                    return;
                }

                if (i % 20 == 0)
                {
                    await ReadsBackAsync(node, model);
                }
            }
        }

        await Task.WhenAll(models.Select(WriteAsync));
    }

    private static async Task ReadsBackAsync(RaftLogNode node, RaftLogModel model)
    {
        try
        {
            await model.ReadsBackAsync(node.For(model.Shard));
        }
        catch (IOException failure) when (failure is not CorruptRecordException)
        {
            // The disk has failed, as it was to.
            return;
        }
    }
}
