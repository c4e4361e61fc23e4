using Ambry.Log;
using Ambry.Metadata;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Ambry.Tests.Metadata.Engine;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Snapshots;

public sealed class SwappableShardStateTests
{
    private const string Folder = "m/shard-0000";

    private static readonly InstalledSnapshot Made = new(500, 7);

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task The_new_state_is_read_after_a_swap_and_after_opening_again_and_the_old_files_are_gone()
    {
        var disk = new SimDisk();
        var old = ShardImportTests.RandomState(new Random(1), 500);
        var next = ShardImportTests.RandomState(new Random(2), 700);
        var state = await OpenAsync(disk, 1);
        await FillAsync(state, old);
        state.Installed.ShouldBeNull();

        await StageAsync(state, next, Made);
        (await state.TrySwapAsync(Made, None)).ShouldBeTrue();

        state.AppliedIndex.ShouldBe(500);
        state.FlushedIndex.ShouldBe(500);
        (await state.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(next);
        disk.ListFiles(Folder).ShouldBe(["current"]);
        state.Apply(501, [new ShardChange(EngineModel.Bytes("zz"), EngineModel.Bytes("1"))]);
        await state.DisposeAsync();

        state = await OpenAsync(disk.Crash(3), 502);
        state.Installed.ShouldBe(Made);
        state.FlushedIndex.ShouldBe(501);
        next[EngineModel.Bytes("zz")] = EngineModel.Bytes("1");
        (await state.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(next);
        await state.DisposeAsync();
    }

    [Fact]
    public async Task A_state_whose_pointer_is_lost_is_not_deleted_as_a_left_over()
    {
        var disk = new SimDisk();
        var state = await OpenAsync(disk, 1);
        await StageAsync(state, ShardImportTests.RandomState(new Random(1), 100), Made);
        (await state.TrySwapAsync(Made, None)).ShouldBeTrue();
        await state.DisposeAsync();
        disk.Delete($"{Folder}/current");

        await Should.ThrowAsync<CorruptRecordException>(async () => await OpenAsync(disk, 501));

        disk.ListDirectories(Folder).ShouldBe(["state-00000001"]);
    }

    [Fact]
    public async Task States_can_be_replaced_again_and_again()
    {
        var disk = new SimDisk();
        var state = await OpenAsync(disk, 1);
        for (int i = 1; i <= 4; i++)
        {
            var next = ShardImportTests.RandomState(new Random(i), 100);
            var made = new InstalledSnapshot(i * 100, i);
            await StageAsync(state, next, made);
            (await state.TrySwapAsync(made, None)).ShouldBeTrue();
            (await state.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(next);
            disk.ListDirectories(Folder).ShouldBe([$"state-{i:D8}"]);
        }

        await state.DisposeAsync();
    }

    [Fact]
    public async Task A_swap_that_outlasts_the_request_is_done_all_the_same()
    {
        var disk = new SimDisk();
        var state = await OpenAsync(disk, 1);
        await StageAsync(state, ShardImportTests.RandomState(new Random(1), 100), Made);
        using var late = new CancellationTokenSource();
        disk.DirectorySyncFault = _ =>
        {
            late.Cancel();
            return null;
        };

        (await state.TrySwapAsync(Made, late.Token)).ShouldBeTrue();

        state.AppliedIndex.ShouldBe(Made.Index);
        await state.DisposeAsync();
    }

    [Fact]
    public async Task A_power_cut_at_every_disk_call_of_a_swap_leaves_one_of_the_two_states_whole()
    {
        var old = ShardImportTests.RandomState(new Random(1), 200);
        var next = ShardImportTests.RandomState(new Random(2), 300);
        var staged = new SimDisk();
        var first = await OpenAsync(staged, 1);
        await FillAsync(first, old);
        await first.DisposeAsync();
        int olds = 0;
        int nexts = 0;
        for (int stop = 1; ; stop++)
        {
            var disk = staged.Fork();
            var state = await OpenAsync(disk, 1);
            disk.StopAtCall = disk.MutatingCalls + stop;
            bool isSwapped = await SwapAsync(state, next);

            bool isOver = disk.MutatingCalls < disk.StopAtCall;
            disk = disk.Crash(stop);
            state = await OpenAsync(disk, 2);
            var all = await state.ScanAsync(default, default, int.MaxValue, None);
            if (state.Installed is { } installed)
            {
                nexts++;
                installed.ShouldBe(Made);
                state.FlushedIndex.ShouldBe(500);
                all.ShouldBe(next);
                disk.ListDirectories(Folder).ShouldBe(["state-00000001"]);
                disk.ListFiles(Folder).ShouldBe(["current"]);
            }
            else
            {
                olds++;
                isSwapped.ShouldBeFalse();
                all.ShouldBe(old);
                disk.ListDirectories(Folder).ShouldBeEmpty();
            }

            await StageAsync(state, next, new InstalledSnapshot(501, 8));
            (await state.TrySwapAsync(new InstalledSnapshot(501, 8), None)).ShouldBeTrue();
            (await state.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(next);
            await state.DisposeAsync();
            if (isOver)
            {
                break;
            }
        }

        olds.ShouldBeGreaterThan(5);
        nexts.ShouldBeGreaterThan(3);
    }

    /// <summary>Until the power goes.</summary>
    private static async Task<bool> SwapAsync(SwappableShardState state, SortedDictionary<byte[], byte[]> next)
    {
        bool isSwapped = false;
        try
        {
            await StageAsync(state, next, Made);
            isSwapped = await state.TrySwapAsync(Made, None);
            await state.DisposeAsync();
        }
        catch (IOException)
        {
            await DisposeQuietlyAsync(state);
        }

        return isSwapped;
    }

    [Fact]
    public async Task Readers_beside_a_swap_see_one_state_or_the_other_and_none_fails()
    {
        var disk = new SimDisk();
        var state = await OpenAsync(disk, 1);
        await FillAsync(state, new(EngineModel.KeyOrder.Instance)
        {
            [EngineModel.Bytes("a")] = EngineModel.Bytes("0"),
            [EngineModel.Bytes("b")] = EngineModel.Bytes("0"),
        });
        using var stop = new CancellationTokenSource();
        var readers = Enumerable.Range(0, 3).Select(_ => Task.Run(async () =>
        {
            int last = 0;
            while (!stop.IsCancellationRequested)
            {
                var both = await state.ScanAsync(default, default, 10, None);
                int seen = both[0].Value.Span[0] - '0';
                (both[1].Value.Span[0] - '0').ShouldBe(seen);
                seen.ShouldBeGreaterThanOrEqualTo(last);
                last = seen;
                (await state.GetAsync(EngineModel.Bytes("a"), None)).ShouldNotBeNull();
            }
        })).ToArray();
        for (int i = 1; i <= 5; i++)
        {
            var next = new SortedDictionary<byte[], byte[]>(EngineModel.KeyOrder.Instance)
            {
                [EngineModel.Bytes("a")] = EngineModel.Bytes($"{i}"),
                [EngineModel.Bytes("b")] = EngineModel.Bytes($"{i}"),
            };
            var made = new InstalledSnapshot(i * 10, 1);
            await StageAsync(state, next, made);
            (await state.TrySwapAsync(made, None)).ShouldBeTrue();
        }

        await stop.CancelAsync();
        await Task.WhenAll(readers);
        await state.DisposeAsync();
    }

    [Fact]
    public async Task A_snapshot_ends_with_the_state_it_is_of()
    {
        var state = await OpenAsync(new SimDisk(), 1);
        await FillAsync(state, ShardImportTests.RandomState(new Random(1), 200));
        var snapshot = await state.TakeAsync(None);
        await StageAsync(state, ShardImportTests.RandomState(new Random(2), 20), Made);
        (await state.TrySwapAsync(Made, None)).ShouldBeTrue();

        await Should.ThrowAsync<ObjectDisposedException>(async () => await snapshot.ReadAsync(default, 100, None));
        await snapshot.DisposeAsync();
        await using var now = await state.TakeAsync(None);
        now.Index.ShouldBe(500);
        await state.DisposeAsync();
    }

    [Fact]
    public async Task A_swap_that_fails_stops_the_shard_and_opening_again_serves_it()
    {
        var disk = new SimDisk();
        var old = ShardImportTests.RandomState(new Random(1), 200);
        var state = await OpenAsync(disk, 1);
        await FillAsync(state, old);
        await StageAsync(state, ShardImportTests.RandomState(new Random(2), 20), Made);
        disk.WriteFault = path => path.EndsWith("current.tmp", StringComparison.Ordinal) ? new IOException("no") : null;

        await Should.ThrowAsync<ShardFailedException>(async () => await state.TrySwapAsync(Made, None));

        state.HasFailed.ShouldBeTrue();
        await Should.ThrowAsync<ShardFailedException>(async () => await state.ScanAsync(default, default, 1, None));
        await Should.ThrowAsync<ShardFailedException>(async () => await state.WaitForRoomAsync(None));
        await state.DisposeAsync();
        disk.WriteFault = null;
        state = await OpenAsync(disk, 2);
        (await state.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(old);
        await state.DisposeAsync();
    }

    internal static ValueTask<SwappableShardState> OpenAsync(SimDisk disk, long oldestIndex, string folder = Folder) =>
        SwappableShardState.OpenAsync(
            disk,
            folder,
            new ShardEngineOptions { JournalPreallocateBytes = 0 },
            new ReplayLog(oldestIndex, _ => ValueTask.CompletedTask),
            new FakeTimeProvider(),
            NullLogger.Instance,
            None);

    /// <summary>As entry 1, folded.</summary>
    internal static async ValueTask FillAsync(SwappableShardState state, SortedDictionary<byte[], byte[]> items)
    {
        state.Apply(1, [.. items.Select(item => new ShardChange(item.Key, item.Value))]);
        await state.FlushAsync(None);
    }

    private static async ValueTask StageAsync(
        SwappableShardState state, SortedDictionary<byte[], byte[]> items, InstalledSnapshot made)
    {
        await using var import = await state.BeginImportAsync(None);
        await import.AppendAsync([.. items.Select(one => new ShardItem(one.Key, one.Value))], None);
        await import.CompleteAsync(made.Index, None);
    }

    private static async ValueTask DisposeQuietlyAsync(SwappableShardState state)
    {
        try
        {
            await state.DisposeAsync();
        }
        catch (IOException)
        {
            // The machine is off.
            return;
        }
    }
}
