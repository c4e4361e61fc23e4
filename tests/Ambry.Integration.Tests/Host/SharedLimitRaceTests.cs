using System.Buffers;
using Ambry.Network;
using Ambry.Node;
using Ambry.Node.AccessLogs;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

/// <summary>The limits and pools that all requests of a process share without a common lock.</summary>
public sealed class SharedLimitRaceTests
{
    private const int Threads = 4;
    private const int Turns = 20_000;

    [Fact]
    public Task The_routers_budget_is_never_exceeded_and_forgets_no_waiter()
    {
        var budget = new ByteBudget(1, Threads, TimeSpan.FromHours(1), new FakeTimeProvider());
        return TakeTurnsAsync(
            async () => (await budget.ReserveAsync(1, default)).ShouldBeTrue(), () => budget.Release(1));
    }

    [Fact]
    public Task The_listeners_gate_is_never_exceeded_and_forgets_no_waiter()
    {
        var gate = new ByteGate(1);
        return TakeTurnsAsync(() => gate.TakeAsync(1, default), () => gate.Return(1));
    }

    [Fact]
    public void Admission_keeps_its_totals_while_idle_tenants_are_removed()
    {
        var gate = new AdmissionGate(requestsMax: 3, bytesMax: 20);
        int admitted = 0;

        Racing.Run(Threads, _ =>
        {
            for (uint turn = 0; turn < 5 * Turns; turn++)
            {
                if (gate.TryEnter(turn % 50, 10, hasContent: true))
                {
                    Assert.InRange(Interlocked.Increment(ref admitted), 1, 2);
                    Interlocked.Decrement(ref admitted);
                    gate.Exit(turn % 50, 10);
                }
            }
        });

        (gate.Requests, gate.Bytes, gate.Tenants).ShouldBe((0, 0, 0));
        gate.KnownTenants.ShouldBeInRange(1, 10);
    }

    [Fact]
    public void Arenas_never_give_one_buffer_to_two_threads_and_keep_their_bound_together()
    {
        using var pool = new ContentPool(2 * ContentPool.SlabBytes, arenas: 2);

        Racing.Run(Threads, thread =>
        {
            for (int turn = 0; turn < 500; turn++)
            {
                using IMemoryOwner<byte> buffer = pool.Rent(20_000 + (turn * 500));
                buffer.Memory.Span.Fill((byte)thread);
                Assert.False(buffer.Memory.Span.ContainsAnyExcept((byte)thread));
            }
        });

        pool.HeldBytes.ShouldBeInRange(ContentPool.SlabBytes, 2 * ContentPool.SlabBytes);
    }

    [Fact]
    public void Access_lines_arrive_whole_and_in_the_order_of_each_thread()
    {
        var buffer = new LineBuffer(long.MaxValue);
        int[] next = new int[Threads];
        void Drain()
        {
            LineBuffer.Block[] blocks = buffer.Take();
            foreach (byte[] line in blocks.SelectMany(block => block.Bytes[..block.Length].Chunk(5)))
            {
                Assert.Equal(next[line[0]]++, BitConverter.ToInt32(line, 1));
            }

            Assert.All(blocks, block => Assert.Equal(block.Length, block.LineCount * 5));
            buffer.Return(blocks, isReusable: true);
        }

        Racing.Run(Threads, thread =>
        {
            for (int turn = 0; turn < Turns; turn++)
            {
                Assert.True(buffer.TryAdd([(byte)thread, .. BitConverter.GetBytes(turn)]));
                if (thread == 0 && turn % 16 == 0)
                {
                    Drain();
                }
            }
        });
        Drain();

        next.ShouldAllBe(count => count == Turns);
    }

    /// <summary>With two callers, no third one's release can wake a waiter that was forgotten.</summary>
    private static Task TakeTurnsAsync(Func<ValueTask> take, Action release)
    {
        int inside = 0;
        async Task RunAsync()
        {
            for (int turn = 0; turn < Turns; turn++)
            {
                await take();
                Assert.Equal(1, Interlocked.Increment(ref inside));
                Interlocked.Decrement(ref inside);
                release();
            }
        }

        return Task.WhenAll(Task.Run(RunAsync), Task.Run(RunAsync)).WaitAsync(TimeSpan.FromMinutes(3));
    }
}
