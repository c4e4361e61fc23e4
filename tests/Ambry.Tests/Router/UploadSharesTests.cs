using Ambry.Router;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

public sealed class UploadSharesTests
{
    private const int KiB = 1024;
    private const int MiB = 1024 * KiB;

    private readonly UploadShares _shares = new(new RouterOptions { MemoryBudgetBytes = 80 }, new FakeTimeProvider());

    [Fact]
    public async Task Slow_uploads_leave_an_eighth_to_fast_ones_and_both_leave_a_quarter()
    {
        var slow = await _shares.TakeAsync(50, isSlow: true, default);
        var waiting = _shares.TakeAsync(1, isSlow: true, default).AsTask();

        _shares.TryTake(10, isSlow: false).ShouldNotBeNull();
        _shares.TryTake(1, isSlow: false).ShouldBeNull();
        waiting.IsCompleted.ShouldBeFalse();
        slow!.Dispose();
        slow.Dispose();
        (await waiting).ShouldNotBeNull();
        _shares.TryTake(50, isSlow: false).ShouldBeNull();
    }

    [Fact]
    public async Task A_cancelled_wait_keeps_no_share()
    {
        var fast = _shares.TryTake(60, isSlow: false);
        using var cancel = new CancellationTokenSource();
        var waiting = _shares.TakeAsync(50, isSlow: true, cancel.Token).AsTask();
        await cancel.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(waiting);

        fast!.Dispose();
        _shares.TryTake(50, isSlow: true).ShouldNotBeNull();
    }

    [Fact]
    public void A_fast_upload_does_not_wait_for_more_slow_ones_than_fit_into_memory()
    {
        var world = SmallWorld();
        world.Run(async () =>
        {
            Task[] slow = [.. Enumerable.Range(0, 60).Select(_ => PutAsync(world, new SlowStream(world, 300 * KiB)))];
            await world.WaitAsync(TimeSpan.FromSeconds(4));

            var taken = await world.TimeAsync(() => PutAsync(world, new MemoryStream(new byte[3 * MiB])));

            taken.ShouldBeLessThan(TimeSpan.FromSeconds(0.5));
            await Task.WhenAll(slow);
            await world.SettleAsync(TimeSpan.FromSeconds(5));
        });
    }

    [Fact]
    public void A_large_upload_ends_while_small_ones_keep_the_memory_full()
    {
        var world = SmallWorld(budgetBytes: 2 * MiB);
        world.Peers.Gate = _ => world.WaitAsync(TimeSpan.FromSeconds(1));
        world.Run(async () =>
        {
            bool isDone = false;
            Task[] small = [.. Enumerable.Range(0, 150).Select(async number =>
            {
                await world.WaitAsync(TimeSpan.FromMilliseconds(7 * number));
                while (!isDone)
                {
                    await PutAsync(world, new MemoryStream(new byte[16 * KiB]));
                }
            })];
            await world.WaitAsync(TimeSpan.FromSeconds(2));

            await PutAsync(world, new MemoryStream(new byte[MiB + 1]));

            isDone = true;
            await Task.WhenAll(small);
            await world.SettleAsync(TimeSpan.FromSeconds(5));
        });
    }

    [Fact]
    public async Task The_tags_of_an_encrypted_mebibyte_cost_no_further_buffer()
    {
        var world = new RouterWorld(nodes: 1, replicas: 1, configure: options => options.ChunkSizeBytes = 4 * MiB);
        await PutAsync(world, new MemoryStream(new byte[MiB]));
        long plain = world.Pool.Rented;

        await PutAsync(world, new MemoryStream(new byte[MiB + 256]));

        world.Pool.Rented.ShouldBe(2 * plain);
    }

    private static RouterWorld SmallWorld(int budgetBytes = 12 * MiB) => new(
        nodes: 1, replicas: 1, configure: options =>
        {
            options.ChunkSizeBytes = MiB;
            options.MemoryBudgetBytes = budgetBytes;
        });

    private static async Task PutAsync(RouterWorld world, Stream content)
    {
        var put = await world.Router.PutAsync(RouterWorld.Plain with { SizeHint = content.Length }, content, default);
        put.Error.ShouldBe(RouterError.None);
    }

    /// <summary>Gives 32 KiB a second by the world's clock.</summary>
    private sealed class SlowStream(RouterWorld world, int length) : MemoryStream(new byte[length])
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            int read = await base.ReadAsync(buffer[..Math.Min(buffer.Length, 16 * KiB)], cancellationToken);
            await world.WaitAsync(TimeSpan.FromSeconds(read / (32.0 * KiB)), cancellationToken);
            return read;
        }
    }
}
