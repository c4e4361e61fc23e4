using Ambry.Metadata.Raft.Groups;
using Ambry.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>Readers beside a group that appends, takes back and lets go, while the log is cut.</summary>
public sealed class RaftLogReadTests(ITestOutputHelper output)
{
    private const int Readers = 3;

    private readonly SimDisk _disk = new();
    private volatile bool _isDone;

    private static CancellationToken Token => CancellationToken.None;

    [Theory]
    [InlineData(0)]
    [InlineData(40_000)]
    public async Task Readers_see_whole_entries_in_order_whatever_happens_beside_them(int cache)
    {
        int seed = cache + 7;
        output.WriteLine($"seed {seed}");
        await using var node = await RaftLogNode.OpenAsync(
            _disk, options: RaftLogNode.Small(retain: 50_000, copy: 20_000, cache: cache));
        await RaftLogTests.AppendAsync(node.For(0), 1, 1, count: 1, bytes: 400);

        var begun = Enumerable.Range(0, Readers).Select(_ => new TaskCompletionSource()).ToArray();
        var readers = begun
            .Select((has, reader) => Task.Run(() => ReadAsync(node.For(0), new Random(seed + reader), has)))
            .ToList();
        try
        {
            await Task.WhenAny(Task.WhenAll(begun.Select(has => has.Task)), Task.WhenAll(readers));
            await WriteAsync(node, new Random(seed));
        }
        finally
        {
            _isDone = true;
        }

        long[] read = await Task.WhenAll(readers);
        read.Min().ShouldBeGreaterThan(0);
        node.Groups.FirstLsn.ShouldBeGreaterThan(100);
        node.Groups.Cache.Bytes.ShouldBeLessThanOrEqualTo(cache);
    }

    private static async Task WriteAsync(RaftLogNode node, Random random)
    {
        var log = node.For(0);
        long term = 1;
        long settled = 0;
        for (int i = 0; i < 1500; i++)
        {
            long start = log.LastIndex + 1;
            if (random.Next(5) == 0)
            {
                start = random.NextInt64(settled, log.LastIndex + 1) + 1;
                term++;
            }

            await RaftLogTests.AppendAsync(log, start, term, random.Next(1, 5), bytes: 400);
            if (random.Next(5) == 0)
            {
                settled = Math.Max(settled, log.LastIndex - random.Next(20));
                await log.TruncateToAsync(settled, Token);
            }
        }
    }

    private async Task<long> ReadAsync(IRaftLog log, Random random, TaskCompletionSource begun)
    {
        long read = 0;
        while (!_isDone)
        {
            await Task.Yield();
            (long first, long last) = (log.BaseIndex + 1, log.LastIndex);
            long from = random.NextInt64(first, Math.Max(first, last) + 1);
            try
            {
                var entries = await log.ReadAsync(from, from + random.Next(30), 8000, Token);
                for (int i = 0; i < entries.Count; i++)
                {
                    var entry = entries[i];
                    entry.Index.ShouldBe(from + i);
                    entry.Payload.ToArray().ShouldBe(RaftLogTests.Payload(entry.Index, entry.Term, 400));
                }

                entries.Select(entry => entry.Term).ShouldBeInOrder();
                read += entries.Count;
                if (read > 0)
                {
                    begun.TrySetResult();
                }
            }
            catch (ArgumentOutOfRangeException)
            {
                // It was let go of or taken back after the bounds were read.
                (from <= log.BaseIndex || from > last - 400).ShouldBeTrue();
            }
        }

        return read;
    }
}
