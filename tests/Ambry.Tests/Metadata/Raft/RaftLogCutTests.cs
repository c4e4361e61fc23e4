using Ambry.Log;
using Ambry.Metadata;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>What becomes of the beginning of the log.</summary>
public sealed class RaftLogCutTests
{
    private const int Segment = (int)AppendLogOptions.MinSegmentBytes;

    private SimDisk _disk = new();

    private static CancellationToken Token => CancellationToken.None;

    [Fact]
    public async Task What_is_retained_stays_readable_and_the_rest_is_given_back()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk, options: RaftLogNode.Small(retain: 3 * Segment));
        var log = node.For(0);
        for (int i = 1; i <= 120; i++)
        {
            await RaftLogTests.AppendAsync(log, i, 1, count: 1, bytes: 6000);
            await log.TruncateToAsync(i, Token);
        }

        node.Groups.UsedBytes.ShouldBeInRange(3 * Segment, 5 * Segment);
        log.BaseIndex.ShouldBeInRange(70, 95);
        var oldest = (await log.ReadAsync(log.BaseIndex + 1, 120, 1, Token))[0];
        oldest.Payload.ToArray().ShouldBe(RaftLogTests.Payload(oldest.Index, 1, 6000));
        await Should.ThrowAsync<ArgumentOutOfRangeException>(
            async () => await log.ReadAsync(log.BaseIndex, 120, 1, Token));
    }

    [Theory]
    [InlineData(10, 100, 1000, 1)]
    [InlineData(70, 100, 1000, 7)]
    [InlineData(70, 4, 1000, 4)]
    [InlineData(70, 100, 55, 3)]
    public async Task The_retention_grows_with_the_shards_as_far_as_disk_and_memory_allow(
        int shardSegments, int diskSegments, int records, int retainedSegments)
    {
        var limits = new MetadataOptions { LogRetainBytesMax = diskSegments * Segment, CacheBytes = records * 100 };
        await using var node = await RaftLogNode.OpenAsync(_disk, options: RaftLogNode.Small(Segment).FitTo(limits));
        node.Groups.RetainFor(shardSegments * Segment);

        for (int i = 1; i <= 120; i++)
        {
            await RaftLogTests.AppendAsync(node.For(0), i, 1, count: 1, bytes: 6000);
            await node.For(0).TruncateToAsync(i, Token);
        }

        node.Groups.UsedBytes.ShouldBeInRange(retainedSegments * Segment, (retainedSegments + 2) * Segment);
    }

    [Fact]
    public async Task A_quiet_group_does_not_hold_the_log_and_keeps_its_entries_and_its_vote()
    {
        var node = await RaftLogNode.OpenAsync(_disk);
        await node.For(1).SetTermAsync(9, new byte[] { 4, 5 }, Token);
        await RaftLogTests.AppendAsync(node.For(1), 1, 8, count: 5);
        await node.For(1).TruncateToAsync(2, Token);

        await FillAsync(node, 0, 60);

        node.Groups.FirstLsn.ShouldBeGreaterThan(30);
        await ShouldBeQuietAsync(node);
        await node.DisposeAsync();
        await using var again = await RaftLogNode.OpenAsync(_disk);
        await ShouldBeQuietAsync(again);

        static async Task ShouldBeQuietAsync(RaftLogNode node)
        {
            var log = node.For(1);
            (log.Term, log.BaseIndex, log.BaseTerm, log.LastIndex).ShouldBe((9, 2, 8, 5));
            log.Vote.ToArray().ShouldBe([4, 5]);
            var read = await log.ReadAsync(3, 5, 1000, Token);
            read.Select(entry => entry.Payload.ToArray()).ShouldBe(
                Enumerable.Range(3, 3).Select(index => RaftLogTests.Payload(index, 8, 20)));
        }
    }

    [Fact]
    public async Task A_group_that_needs_much_holds_the_log_until_it_lets_go()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk, options: RaftLogNode.Small(copy: 1000));
        await FillAsync(node, 0, 30, cuts: false);
        long held = node.Groups.DurableLsn + 1;
        await RaftLogTests.AppendAsync(node.For(1), 1, 1, count: 5, bytes: 500);

        await FillAsync(node, 0, 60);
        node.Groups.FirstLsn.ShouldBeInRange(held - 15, held);
        node.For(1).BaseIndex.ShouldBe(0);

        await node.For(1).TruncateToAsync(4, Token);
        node.Groups.FirstLsn.ShouldBeGreaterThan(held + 30);
        (await node.For(1).ReadAsync(5, 5, 1, Token))[0].Payload.ToArray()
            .ShouldBe(RaftLogTests.Payload(5, 1, 500));
    }

    [Fact]
    public async Task A_power_cut_at_every_disk_call_of_a_cut_is_harmless()
    {
        var models = Enumerable.Range(0, 3).Select(shard => new RaftLogModel(shard, new Random(shard))).ToArray();
        var before = await WriteHistoryAsync(models);
        bool isDone = false;
        int stops = 0;
        for (int stop = 1; !isDone; stop++, stops++)
        {
            var disk = before.Copy();
            var node = await RaftLogNode.OpenAsync(disk);
            disk.StopAtCall = disk.MutatingCalls + stop;
            await TryCutAsync(node);
            isDone = disk.MutatingCalls < disk.StopAtCall;
            await using var after = await RaftLogNode.OpenAsync(disk.Crash(stop));
            foreach (var model in models)
            {
                model.Begin(model.Facts with { Releasable = model.Facts.Last });
                await model.ShouldBeAsync(after.For(model.Shard));
            }

            if (isDone)
            {
                after.Groups.FirstLsn.ShouldBeGreaterThan(1);
            }
        }

        stops.ShouldBeGreaterThan(5);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_read_that_the_cut_overtakes_finds_what_was_copied_and_says_what_is_gone(bool isNeeded)
    {
        await using var node = await RaftLogNode.OpenAsync(_disk, options: RaftLogNode.Small(cache: 0));
        var log = node.For(1);
        await RaftLogTests.AppendAsync(log, 1, 1, count: 1);
        await RaftLogTests.AppendAsync(log, 2, 1, count: 1);
        await FillAsync(node, 0, 40, cuts: false);
        var barrier = new TaskCompletionSource();
        _disk.ReadBarrier = barrier.Task;
        var reading = log.ReadAsync(1, 2, 1000, Token).AsTask();
        _disk.ReadBarrier = null;

        await node.For(0).TruncateToAsync(40, Token);
        await log.TruncateToAsync(isNeeded ? 0 : 2, Token);
        if (!isNeeded)
        {
            await FillAsync(node, 0, 30);
        }

        barrier.SetResult();
        node.Groups.FirstLsn.ShouldBeGreaterThan(2);
        if (isNeeded)
        {
            (await reading).Select(entry => entry.Index).ShouldBe([1, 2]);
        }
        else
        {
            await Should.ThrowAsync<ArgumentOutOfRangeException>(() => reading);
        }
    }

    [Fact]
    public async Task What_one_group_has_lost_is_not_the_others_failure()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk, options: RaftLogNode.Small(cache: 0));
        await RaftLogTests.AppendAsync(node.For(1), 1, 1, count: 1, bytes: 2000);
        _disk.FlipBit($"{RaftLogNode.Folder}/{_disk.ListFiles(RaftLogNode.Folder)[0]}", 1000, 3);

        await FillAsync(node, 0, 40);
        node.Groups.FirstLsn.ShouldBe(1);

        // Its state comes from elsewhere: then nothing of the damaged is needed.
        await node.For(1).ResetAsync(50, 2, Token);
        await FillAsync(node, 0, 1);
        node.Groups.FirstLsn.ShouldBeGreaterThan(1);
    }

    [Fact]
    public async Task A_file_that_cannot_be_deleted_is_tried_again()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk);
        await FillAsync(node, 0, 25, cuts: false);
        _disk.DirectorySyncFault = _ => new IOException("no");

        await node.For(0).TruncateToAsync(20, Token);
        node.Groups.FirstLsn.ShouldBe(1);

        _disk.DirectorySyncFault = null;
        await FillAsync(node, 0, 1);
        node.Groups.FirstLsn.ShouldBeGreaterThan(1);
    }

    private static async Task FillAsync(RaftLogNode node, int shard, int count, bool cuts = true)
    {
        var log = node.For(shard);
        for (int i = 0; i < count; i++)
        {
            await RaftLogTests.AppendAsync(log, log.LastIndex + 1, 10, count: 1, bytes: 6000);
            if (cuts)
            {
                await log.TruncateToAsync(log.LastIndex, Token);
            }
        }
    }

    private static async Task TryCutAsync(RaftLogNode node)
    {
        try
        {
            for (int shard = 0; shard < 3; shard++)
            {
                await node.For(shard).TruncateToAsync(node.For(shard).LastIndex - (shard * 2), Token);
            }
        }
        catch (IOException)
        {
            // The machine has stopped; what it leaves is looked at next.
            return;
        }
    }

    private async Task<SimDisk> WriteHistoryAsync(RaftLogModel[] models)
    {
        // Nothing is cut while it is written.
        var node = await RaftLogNode.OpenAsync(_disk, options: RaftLogNode.Small(retain: 100 * Segment));
        for (int i = 0; i < 400; i++)
        {
            var model = models[i % 3];
            (await model.ChangeAsync(node.For(model.Shard))).ShouldBeTrue();
        }

        node.AppendLog.Segments.Count.ShouldBeGreaterThan(3);
        await node.DisposeAsync();
        return _disk = _disk.Kill();
    }
}
