using Ambry.Log;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>A single member's node log becomes the log of groups.</summary>
public sealed class RaftLogMigrationTests
{
    private readonly SimDisk _disk = new();

    private static CancellationToken Token => CancellationToken.None;

    [Fact]
    public async Task Groups_begin_where_the_shards_of_the_single_member_are()
    {
        await WriteAloneAsync(20);
        var node = await RaftLogNode.OpenAsync(_disk);
        node.Groups.NeedsMigration.ShouldBeTrue();
        Should.Throw<InvalidOperationException>(() => node.For(0));
        await Should.ThrowAsync<ArgumentException>(async () => await node.Groups.MigrateAsync([1, 2], Token));
        await Should.ThrowAsync<ArgumentException>(async () => await node.Groups.MigrateAsync([1, 2, 21], Token));

        await node.Groups.MigrateAsync([18, 19, 20], Token);
        await node.For(1).SetTermAsync(2, new byte[] { 1 }, Token);
        await RaftLogTests.AppendAsync(node.For(1), 20, 2, count: 1);

        ShouldHave(node);
        await Should.ThrowAsync<InvalidOperationException>(
            async () => await node.Groups.MigrateAsync([1, 2, 3], Token));
        await node.DisposeAsync();
        await using var again = await RaftLogNode.OpenAsync(_disk);
        ShouldHave(again);

        static void ShouldHave(RaftLogNode node)
        {
            node.Groups.NeedsMigration.ShouldBeFalse();
            (node.For(0).BaseIndex, node.For(0).BaseTerm, node.For(0).LastIndex, node.For(0).Term)
                .ShouldBe((18, 1, 18, 1));
            (node.For(1).BaseIndex, node.For(1).LastIndex, node.For(1).Term).ShouldBe((19, 20, 2));
            node.For(2).BaseIndex.ShouldBe(20);
        }
    }

    [Fact]
    public async Task A_power_cut_at_every_disk_call_leaves_it_adopted_or_as_it_was()
    {
        await WriteAloneAsync(20);
        bool isDone = false;
        for (int stop = 1; !isDone; stop++)
        {
            var disk = _disk.Copy();
            var node = await RaftLogNode.OpenAsync(disk);
            disk.StopAtCall = disk.MutatingCalls + stop;
            try
            {
                await node.Groups.MigrateAsync([18, 19, 20], Token);
                isDone = true;
            }
            catch (IOException)
            {
                isDone = false;
            }

            await using var after = await RaftLogNode.OpenAsync(disk.Crash(stop));
            (isDone && after.Groups.NeedsMigration).ShouldBeFalse();
            if (after.Groups.NeedsMigration)
            {
                await after.Groups.MigrateAsync([18, 19, 20], Token);
            }

            Enumerable.Range(0, 3).Select(shard => after.For(shard).BaseIndex).ShouldBe([18, 19, 20]);
        }
    }

    [Fact]
    public async Task The_single_members_records_are_cut_like_others()
    {
        await WriteAloneAsync(40, batchBytes: 5000);
        await using var node = await RaftLogNode.OpenAsync(_disk);
        await node.Groups.MigrateAsync([40, 40, 40], Token);
        for (int i = 41; i < 80; i++)
        {
            await RaftLogTests.AppendAsync(node.For(0), i, 2, count: 1, bytes: 5000);
            await node.For(0).TruncateToAsync(i, Token);
        }

        node.Groups.FirstLsn.ShouldBeGreaterThan(41);
        await node.DisposeAsync();
        await using var again = await RaftLogNode.OpenAsync(_disk);
        (again.For(2).BaseIndex, again.For(2).BaseTerm, again.For(2).Term).ShouldBe((40, 1, 1));
    }

    [Fact]
    public async Task A_log_that_the_single_member_cut_to_nothing_is_its_all_the_same()
    {
        await WriteAloneAsync(40, batchBytes: 5000);
        var log = await OpenLogAsync(_disk);
        var segments = log.Segments;
        await log.TruncateBelowAsync(segments[^1].FirstLsn, Token);
        log.FirstLsn.ShouldBeGreaterThan(1);
        await log.DisposeAsync();

        // Cut off where its last segment begins, as a crash in a roll leaves it.
        string name = _disk.ListFiles(RaftLogNode.Folder)[^1];
        byte[] bytes = _disk.Contents($"{RaftLogNode.Folder}/{name}");
        bytes.AsSpan(64).Clear();
        _disk.Overwrite($"{RaftLogNode.Folder}/{name}", bytes);

        await using var node = await RaftLogNode.OpenAsync(_disk);
        node.AppendLog.DurableLsn.ShouldBeLessThan(node.AppendLog.FirstLsn);
        node.Groups.NeedsMigration.ShouldBeTrue();
    }

    [Fact]
    public async Task A_process_alone_does_not_open_the_log_of_a_group_member()
    {
        var options = new MetadataOptions { ShardCount = 3, LogSegmentBytes = (int)AppendLogOptions.MinSegmentBytes };
        var store = await OpenStoreAsync(options);
        await store.CreateBucketAsync("bucket", "o", "r", 0, MetadataSamples.Time, Token);
        long[] applied = [.. store.Shards.Select(shard => shard.State.AppliedIndex)];
        await store.DisposeAsync();
        await using (var node = await RaftLogNode.OpenAsync(_disk))
        {
            await node.Groups.MigrateAsync(applied, Token);
        }

        var refused = await Should.ThrowAsync<IOException>(() => OpenStoreAsync(options));

        refused.Message.ShouldBe(
            "The metadata store in meta belongs to a member of a metadata group now and cannot be opened by a process "
            + "alone: start it as that member.");
        await using var again = await RaftLogNode.OpenAsync(_disk);
        again.Groups.NeedsMigration.ShouldBeFalse();
    }

    [Fact]
    public async Task A_process_alone_reopens_what_was_not_adopted_in_the_end()
    {
        var options = new MetadataOptions { ShardCount = 3, LogSegmentBytes = (int)AppendLogOptions.MinSegmentBytes };
        var store = await OpenStoreAsync(options);
        await store.CreateBucketAsync("bucket", "o", "r", 0, MetadataSamples.Time, Token);
        await store.DisposeAsync();
        await (await RaftLogNode.OpenAsync(_disk)).DisposeAsync();

        await using var again = await OpenStoreAsync(options);

        (await again.FindBucketAsync("bucket", Token)).ShouldNotBeNull();
    }

    private Task<LocalMetadataStore> OpenStoreAsync(MetadataOptions options) => LocalMetadataStore.OpenAsync(
        _disk, "meta", options, new FakeTimeProvider(), NullLoggerFactory.Instance, Token).AsTask();

    private static Task<AppendLog> OpenLogAsync(SimDisk disk) => AppendLog.OpenAsync(
        disk, RaftLogNode.Folder, RaftLogNode.LogOptions(), new FakeTimeProvider(), null, Token).AsTask();

    /// <summary>A folder's node log as a single member of three shards leaves it.</summary>
    internal static async Task WriteAloneAsync(SimDisk disk, int batches, int batchBytes)
    {
        await using var log = await OpenLogAsync(disk);
        var alone = new NodeLog(log, 3);
        for (int i = 0; i < batches; i++)
        {
            await alone.ForShard(i % 3).AppendAsync(new byte[batchBytes], Token);
        }
    }

    private Task WriteAloneAsync(int batches, int batchBytes = 10) => WriteAloneAsync(_disk, batches, batchBytes);
}
