using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

public sealed class RaftLogTests
{
    private readonly SimDisk _disk = new();

    private static CancellationToken Token => CancellationToken.None;

    [Fact]
    public async Task A_new_log_is_empty()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk);
        var log = node.For(2);

        (log.Term, log.BaseIndex, log.BaseTerm, log.LastIndex).ShouldBe((0, 0, 0, 0));
        log.Vote.Length.ShouldBe(0);
        log.TermAt(0).ShouldBe(0);
        log.TermAt(1).ShouldBeNull();
        (await log.ReadAsync(1, 10, 100, Token)).ShouldBeEmpty();
        node.Groups.NeedsMigration.ShouldBeFalse();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Entries_come_back_as_many_as_fit(bool isReopened)
    {
        var node = await RaftLogNode.OpenAsync(_disk);
        await AppendAsync(node.For(0), 1, 3, count: 4, bytes: 100);
        await AppendAsync(node.For(1), 1, 1, count: 2, bytes: 10);
        await AppendAsync(node.For(0), 5, 4, count: 2, bytes: 0);
        if (isReopened)
        {
            await node.DisposeAsync();
            node = await RaftLogNode.OpenAsync(_disk);
        }

        var log = node.For(0);
        (await log.ReadAsync(2, 4, 200, Token)).Select(entry => entry.Index).ShouldBe([2, 3]);
        (await log.ReadAsync(2, 4, 1, Token)).Select(entry => entry.Index).ShouldBe([2]);
        (await log.ReadAsync(4, 100, 10_000, Token)).Select(entry => entry.Term).ShouldBe([3, 4, 4]);
        (await log.ReadAsync(3, 3, 10_000, Token))[0].Payload.ToArray().ShouldBe(Payload(3, 3, 100));
        (await log.ReadAsync(7, 9, 10_000, Token)).ShouldBeEmpty();
        await Should.ThrowAsync<ArgumentOutOfRangeException>(async () => await log.ReadAsync(8, 9, 1, Token));
        await Should.ThrowAsync<ArgumentOutOfRangeException>(async () => await log.ReadAsync(0, 9, 1, Token));
        await node.DisposeAsync();
    }

    [Fact]
    public async Task What_is_written_over_is_gone_with_all_behind_it_after_a_power_cut_too()
    {
        var node = await RaftLogNode.OpenAsync(_disk);
        await AppendAsync(node.For(0), 1, 1, count: 10);
        await AppendAsync(node.For(0), 4, 2, count: 2);
        node.For(0).LastIndex.ShouldBe(5);

        await using var again = await RaftLogNode.OpenAsync(_disk.Crash(1));
        var log = again.For(0);

        log.LastIndex.ShouldBe(5);
        (log.TermAt(3), log.TermAt(4), log.TermAt(6)).ShouldBe((1, 2, null));
        (await log.ReadAsync(1, 9, 10_000, Token)).Select(entry => entry.Term).ShouldBe([1, 1, 1, 2, 2]);
    }

    [Theory]
    [InlineData(DurabilityMode.Group)]
    [InlineData(DurabilityMode.Interval)]
    public async Task A_vote_is_on_the_disk_when_the_call_completes(DurabilityMode mode)
    {
        var node = await RaftLogNode.OpenAsync(_disk, log: RaftLogNode.LogOptions(mode));
        for (int term = 1; term < 20; term++)
        {
            await node.For(1).SetTermAsync(term, new byte[] { 7, (byte)term }, Token);
            await AppendAsync(node.For(0), term, term, count: 1);
            var after = await RaftLogNode.OpenAsync(_disk.CrashedCopy(term), log: RaftLogNode.LogOptions(mode));
            after.For(1).Term.ShouldBe(term);
            after.For(1).Vote.ToArray().ShouldBe([7, (byte)term]);
            after.For(0).LastIndex.ShouldBe(term);
            await after.DisposeAsync();
        }

        await node.DisposeAsync();
    }

    [Fact]
    public async Task The_same_vote_again_costs_nothing_and_an_older_term_is_refused()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk);
        await node.For(0).SetTermAsync(5, new byte[] { 1 }, Token);
        int syncs = _disk.Syncs;

        await node.For(0).SetTermAsync(5, new byte[] { 1 }, Token);

        _disk.Syncs.ShouldBe(syncs);
        await Should.ThrowAsync<ArgumentOutOfRangeException>(
            async () => await node.For(0).SetTermAsync(4, default, Token));
        node.For(0).Term.ShouldBe(5);
    }

    [Fact]
    public async Task A_vote_does_not_change_with_the_memory_it_came_in()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk);
        byte[] vote = [1, 2];
        await node.For(0).SetTermAsync(1, vote, Token);
        vote[0] = 9;

        node.For(0).Vote.ToArray().ShouldBe([1, 2]);
    }

    [Fact]
    public async Task A_reset_log_is_empty_behind_its_base()
    {
        var node = await RaftLogNode.OpenAsync(_disk);
        await AppendAsync(node.For(0), 1, 1, count: 5);
        await node.For(0).ResetAsync(100, 7, Token);
        await AppendAsync(node.For(0), 101, 8, count: 1);
        await Should.ThrowAsync<ArgumentOutOfRangeException>(() => AppendAsync(node.For(0), 100, 8, count: 1));
        await Should.ThrowAsync<ArgumentOutOfRangeException>(() => AppendAsync(node.For(0), 103, 8, count: 1));
        await node.DisposeAsync();

        await using var again = await RaftLogNode.OpenAsync(_disk);
        var log = again.For(0);

        (log.BaseIndex, log.BaseTerm, log.LastIndex).ShouldBe((100, 7, 101));
        (log.TermAt(100), log.TermAt(99), log.TermAt(3)).ShouldBe((7, null, null));
    }

    [Fact]
    public async Task Entries_that_do_not_follow_each_other_or_fill_more_than_a_record_are_refused()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk);
        var log = node.For(0);
        RaftLogEntry[] apart = [RaftLogModel.Entry(1, 1), RaftLogModel.Entry(3, 1)];
        RaftLogEntry[] large = [RaftLogModel.Entry(1, 1, new byte[node.Groups.AppendBytesMax])];
        byte[] most = new byte[node.Groups.AppendBytesMax - GroupRecordCodec.SlotBytes];

        await Should.ThrowAsync<ArgumentException>(async () => await log.AppendAsync(1, apart, Token));
        await Should.ThrowAsync<ArgumentException>(async () => await log.AppendAsync(1, large, Token));
        await Should.ThrowAsync<ArgumentException>(async () => await log.AppendAsync(1, [], Token));
        await log.AppendAsync(1, [RaftLogModel.Entry(1, 1, most)], Token);

        log.LastIndex.ShouldBe(1);
        (await log.ReadAsync(1, 1, 1, Token))[0].Payload.Length.ShouldBe(most.Length);
    }

    [Fact]
    public async Task A_full_disk_changes_nothing_and_cutting_makes_room_again()
    {
        _disk.CapacityBytes = 5 * AppendLogOptions.MinSegmentBytes;
        _disk.KeepsReservations = true;
        var options = RaftLogs.LogOptions(
            new Ambry.Metadata.MetadataOptions { LogSegmentBytes = (int)AppendLogOptions.MinSegmentBytes });
        await using var node = await RaftLogNode.OpenAsync(_disk, log: options);
        var log = node.For(0);
        long full = 0;
        while (full == 0)
        {
            try
            {
                await AppendAsync(log, log.LastIndex + 1, 1, count: 1, bytes: 5000);
            }
            catch (LogFullException)
            {
                full = log.LastIndex;
            }
        }

        log.TermAt(full + 1).ShouldBeNull();
        await log.SetTermAsync(2, new byte[] { 1 }, Token);
        await log.TruncateToAsync(full, Token);
        await AppendAsync(log, full + 1, 2, count: 1, bytes: 5000);

        log.BaseIndex.ShouldBeGreaterThan(1);
        await node.DisposeAsync();
        await using var again = await RaftLogNode.OpenAsync(_disk, log: options);
        (again.For(0).LastIndex, again.For(0).Term).ShouldBe((full + 1, 2));
    }

    [Fact]
    public async Task After_a_failed_sync_every_call_fails_and_nothing_has_changed_for_readers()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk);
        var log = node.For(0);
        await AppendAsync(log, 1, 1, count: 2);
        _disk.SyncFault = _ => new IOException("broken");

        await Should.ThrowAsync<IOException>(() => AppendAsync(log, 2, 2, count: 5));
        _disk.SyncFault = null;

        log.LastIndex.ShouldBe(2);
        await Should.ThrowAsync<IOException>(() => AppendAsync(log, 3, 2, count: 1));
        await Should.ThrowAsync<IOException>(async () => await log.SetTermAsync(3, default, Token));
        await Should.ThrowAsync<IOException>(async () => await log.ResetAsync(3, 1, Token));
        await Should.ThrowAsync<IOException>(async () => await log.TruncateToAsync(1, Token));
        await Should.ThrowAsync<IOException>(async () => await log.ReadAsync(1, 1, 1, Token));
        Should.Throw<IOException>(() => log.TermAt(1));
        await Should.ThrowAsync<IOException>(async () => await node.For(1).SetTermAsync(1, default, Token));
        node.For(1).Term.ShouldBe(0);
    }

    [Fact]
    public async Task All_groups_share_a_sync()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk, shards: 32);
        var barrier = new TaskCompletionSource();
        _disk.SyncBarrier = barrier.Task;
        var first = AppendAsync(node.For(0), 1, 1, count: 1);
        var rest = Enumerable.Range(1, 31).Select(shard => AppendAsync(node.For(shard), 1, 1, count: 1)).ToList();
        _disk.SyncBarrier = null;
        barrier.SetResult();
        await first;
        await Task.WhenAll(rest);

        // One for the first, one for what had gathered behind it, and at most one between.
        _disk.Syncs.ShouldBeLessThan(10);
    }

    [Fact]
    public async Task A_cancelled_change_has_no_effect()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk);
        var cancelled = new CancellationToken(canceled: true);

        await Should.ThrowAsync<OperationCanceledException>(
            async () => await node.For(0).AppendAsync(1, [RaftLogModel.Entry(1, 1)], cancelled));
        await Should.ThrowAsync<OperationCanceledException>(
            async () => await node.For(0).SetTermAsync(1, default, cancelled));

        (node.For(0).LastIndex, node.For(0).Term).ShouldBe((0, 0));
        await AppendAsync(node.For(0), 1, 1, count: 1);
    }

    internal static async Task AppendAsync(IRaftLog log, long start, long term, int count, int bytes = 20) =>
        await log.AppendAsync(
            start,
            [.. Enumerable.Range(0, count).Select(
                i => RaftLogModel.Entry(start + i, term, Payload(start + i, term, bytes)))],
            Token);

    internal static byte[] Payload(long index, long term, int bytes) =>
        [.. Enumerable.Range(0, bytes).Select(i => (byte)(i + (index * 3) + (term * 31)))];
}
