using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>
/// A member whose copy of a shard is damaged, gone or has stopped fetches it from another member by itself, and its
/// node log does not grow meanwhile.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class LostShardTests(ITestOutputHelper output) : LostShardTest(output)
{
    [Theory]
    [InlineData("damaged")]
    [InlineData("gone")]
    [InlineData("condemned")]
    public async Task A_lost_copy_is_fetched_anew_and_holds_back_no_log(string how)
    {
        await using var cluster = NewCluster();
        await cluster.OpenAllAsync(3);
        await WriteUntilLogIsCutAsync(cluster);
        var victim = (await cluster.LeaderAsync(Shard)).Self;
        await cluster.StopAsync(victim);
        Damage((SimDisk)cluster.DiskOf(victim), how);
        await WriteAsync(cluster, 20);

        await OpenAgainAsync(cluster, victim);
        await WriteAsync(cluster, 20);

        await ExpectWholeAsync(cluster, victim);
        await ExpectShortLogAsync(cluster, victim);
    }

    /// <summary>
    /// A setting's record holds its version, the log index times 65,536, as a number of three bytes below index 32 and
    /// of four from there on. So a late write shows as one byte more.
    /// </summary>
    [Fact]
    public async Task Followers_at_one_index_may_both_lack_the_last_write_and_then_agree_in_every_byte()
    {
        await using var cluster = NewCluster();
        await cluster.OpenAllAsync(3);
        var write = new PutSettingCommand("setting-22", new byte[ValueBytes], null);
        await cluster.SubmitAsync(Shard, write);
        for (int i = 0; i < 32; i++)
        {
            await cluster.SubmitAsync(Shard, new PutSettingCommand("other", new byte[1], null));
        }

        await ExpectSameAsync(cluster);
        var leader = await cluster.LeaderAsync(Shard);
        var followers = cluster.Nodes.Values.Where(node => node != leader).Select(node => node.Shards[Shard]).ToArray();
        Task<CommandOutcome> writing;
        using (await followers[0].Group.Applier.PauseAsync(default))
        using (await followers[1].Group.Applier.PauseAsync(default))
        {
            writing = cluster.SubmitAsync(Shard, write).AsTask();
            await cluster.UntilAsync(() => writing.IsCompleted || !leader.Leads(Shard), "the write");
            followers[0].State.AppliedIndex.ShouldBe(followers[1].State.AppliedIndex);
            (await LengthAsync(followers[0].State)).ShouldBe(60_007);
        }

        (await writing).Error.ShouldBe(MetadataError.None);
        await ExpectSameAsync(cluster);
        (await LengthAsync(followers[1].State)).ShouldBe(60_008);

        static async Task<int?> LengthAsync(IShardState state) =>
            (await state.GetAsync(StateKeys.Setting("setting-22"), default))?.Length;
    }

    [Fact]
    public async Task A_copy_that_the_disk_failed_for_a_while_is_fetched_anew_without_a_restart()
    {
        await using var cluster = NewCluster();
        await cluster.OpenAllAsync(3);
        await WriteUntilLogIsCutAsync(cluster);
        var victim = (await cluster.LeaderAsync(Shard)).Self;
        var disk = (SimDisk)cluster.DiskOf(victim);
        disk.WriteFault = path => path.StartsWith(Folder, StringComparison.Ordinal) ? new IOException("EIO") : null;
        await cluster.UntilAsync(
            () => cluster.Nodes[victim].Shards[Shard].State.HasFailed,
            "the copy to stop",
            _ => SubmitAsync(cluster, Shard));
        (await cluster.LeaderAsync(Shard, victim)).ShouldNotBeNull();
        await WriteAsync(cluster, 20);

        disk.WriteFault = null;

        await ExpectWholeAsync(cluster, victim);
        await ExpectShortLogAsync(cluster, victim);
    }

    [Fact]
    public async Task A_leader_whose_copy_stops_while_nobody_writes_gives_way()
    {
        // The test flushes by itself. A timer could flush the leader's first entry, and stop the copy before the write.
        await using var cluster = NewCluster(flushAge: TimeSpan.FromHours(1));
        await cluster.OpenAllAsync(3);

        // A member that leads both shards hands one over.
        await cluster.UntilAsync(
            () => cluster.Nodes.Values.Count(node => node.Leads(0) != node.Leads(Shard)) == 2, "two leaders");
        (await SubmitAsync(cluster, Shard)).Error.ShouldBe(MetadataError.None);
        await ExpectSameAsync(cluster);
        var victim = (await cluster.LeaderAsync(Shard)).Self;
        var state = (SwappableShardState)cluster.Nodes[victim].Shards[Shard].State;
        var disk = (SimDisk)cluster.DiskOf(victim);
        disk.WriteFault = path => path.StartsWith(Folder, StringComparison.Ordinal) ? new IOException("EIO") : null;
        await Should.ThrowAsync<IOException>(async () => await state.FlushAsync(default));
        await cluster.UntilAsync(() => state.HasFailed, "the copy to stop");

        (await cluster.LeaderAsync(Shard, victim)).ShouldNotBeNull();

        disk.WriteFault = null;
        await ExpectWholeAsync(cluster, victim);
    }
}
