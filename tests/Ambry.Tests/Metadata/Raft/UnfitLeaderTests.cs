using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>Members that can take no changes leave leading to those that can.</summary>
[Trait("Speed", "Slow")]
public sealed class UnfitLeaderTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Members_with_a_damaged_copy_vote_for_the_one_that_is_whole()
    {
        var whole = MetadataCluster.Name(3);
        await using var cluster = new MetadataCluster(output.WriteLine)
        {
            OpenState = node => (_, _) => ValueTask.FromResult<IShardState>(
                new MemoryShardState(isDurable: false) { IsDamaged = node != whole }),
        };

        await cluster.OpenAllAsync(3);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("one"))).Error.ShouldBe(MetadataError.None);
        (await cluster.LeaderAsync(0)).Self.ShouldBe(whole);
    }

    [Fact]
    public async Task A_leader_whose_disk_is_full_gives_way_to_one_that_has_room()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("one"))).Error.ShouldBe(MetadataError.None);
        var full = (await cluster.LeaderAsync(0)).Self;
        var disk = (SimDisk)cluster.DiskOf(full);
        disk.CapacityBytes = disk.UsedBytes;

        var refused = MetadataError.None;
        for (int i = 0; refused == MetadataError.None && i < 50; i++)
        {
            refused = (await cluster.SubmitAsync(0, Large(i))).Error;
        }

        refused.ShouldBe(MetadataError.Full);
        (await cluster.LeaderAsync(0, full)).ShouldNotBeNull();
        (await cluster.SubmitAsync(0, Large(0))).Error.ShouldBe(MetadataError.None);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_without_room_for_a_new_membership_goes_on_when_it_has_room(bool isLeader)
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);
        await cluster.SubmitAsync(0, MetadataLoad.Create("one"));
        await cluster.SettledContentsAsync(0);
        var leader = await cluster.LeaderAsync(0);
        var followers = cluster.Nodes.Values.Where(node => node != leader).ToArray();
        var full = isLeader ? leader : followers[0];
        int writes = 0;
        ((SimDisk)cluster.DiskOf(full.Self)).WriteFault = path =>
            path.Contains("/members-") && Interlocked.Increment(ref writes) == 1
                ? new DiskFullException("The disk is full.", null)
                : null;

        _ = leader.Shards[0].RemoveMemberAsync(followers[1].Self, default).AsTask();
        var shard = full.Shards[0];
        await cluster.UntilAsync(() => shard.Group.HasFailed || shard.Members.Count == 2, "the new membership");

        shard.Group.HasFailed.ShouldBeFalse();
        writes.ShouldBeGreaterThan(1);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("two"))).Error.ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task A_leader_whose_log_fails_ends_its_commands_without_waiting_for_their_timeout()
    {
        await using var cluster = new MetadataCluster(output.WriteLine)
        {
            Timing = MetadataCluster.Patient with { ProposalTimeout = MetadataCluster.Patience * 2 },
        };
        await cluster.OpenAllAsync(3);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("one"))).Error.ShouldBe(MetadataError.None);
        var leader = await cluster.LeaderAsync(0);
        ((SimDisk)cluster.DiskOf(leader.Self)).SyncFault = _ => new IOException("EIO");

        var outcome = await leader.Shards[0].SubmitAsync(CommandCodec.Encode(MetadataLoad.Create("two")), default)
            .AsTask().WaitAsync(MetadataCluster.Patience);

        outcome.Error.ShouldBeOneOf(MetadataError.Unavailable, MetadataError.NoLeader);
    }

    private static PutSettingCommand Large(int number) => new($"setting-{number}", new byte[200_000], null);
}
