using Ambry.Metadata;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage.Engine;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>Members of a mapping: who leads, what is kept when some of them go, and who may be asked.</summary>
[Trait("Speed", "Slow")]
public sealed class MetadataNodeTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Three_members_elect_a_leader_and_replicate()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("one"))).Error.ShouldBe(MetadataError.None);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("one"))).Error.ShouldBe(MetadataError.BucketExists);

        await cluster.UntilAsync(
            () => cluster.Nodes.Values.All(node => node.BucketCache.Find("one") is not null),
            "the bucket on every member");
        (await cluster.ReadAsync(0, MetadataLoad.Find("one"))).Rows.Count.ShouldBe(1);
        (await cluster.ReadAsync(0, MetadataLoad.Find("two"))).Rows.ShouldBeEmpty();
        await cluster.UntilAsync(() => cluster.Nodes.Values.All(node => node.IsReady), "all to be ready");
        var leader = await cluster.LeaderAsync(0);
        foreach (var node in cluster.Nodes.Values.Where(node => node != leader))
        {
            (await node.Shards[0].SubmitAsync(new byte[1], default)).Error.ShouldBe(MetadataError.NoLeader);
            (await node.Shards[0].ReadAsync(MetadataLoad.Find("one"), default)).Error.ShouldBe(MetadataError.NoLeader);
            node.Shards[0].Leader.ShouldBe(leader.Self);
        }

        var status = leader.Status().Shards.ShouldHaveSingleItem();
        status.Role.ShouldBe(MetadataRole.Leader);
        status.Members.Count.ShouldBe(3);
        leader.Members().Sum(member => member.Leading).ShouldBe(1);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Killing_leaders_under_load_loses_nothing_that_was_acknowledged(int seed)
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);
        var load = new MetadataLoad(cluster, "kill");
        load.Start(writers: 8);
        for (int round = 0; round < 2; round++)
        {
            await load.WaitForMoreAsync(50);
            var leader = (await cluster.LeaderAsync(0)).Self;
            await cluster.KillAsync(leader, seed * 10 + round);
            await load.WaitForMoreAsync(50);
            await cluster.OpenAsync(leader);
        }

        await load.StopAndExpectAllAsync();
    }

    [Theory]
    [InlineData(3)]
    public async Task Killing_all_under_load_loses_nothing_that_was_acknowledged(int seed)
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);
        var load = new MetadataLoad(cluster, "all");
        load.Start(writers: 8);
        await load.WaitForMoreAsync(100);
        var names = cluster.Nodes.Keys.ToArray();
        foreach (var name in names)
        {
            await cluster.KillAsync(name, seed);
        }

        foreach (var name in names)
        {
            await cluster.OpenAsync(name);
        }

        await load.WaitForMoreAsync(50);
        await load.StopAndExpectAllAsync();
    }

    [Theory]
    [InlineData(7)]
    public async Task Power_that_fails_at_any_disk_call_of_members_that_fold_and_cut_their_logs_loses_nothing(int seed)
    {
        await using var cluster = new MetadataCluster(output.WriteLine)
        {
            Options = new MetadataOptions { ShardCount = 1, LogSegmentBytes = 64 * 1024 },
            LogOptions = new RaftLogOptions { RetainBytes = 0, CopyBytesMax = 0 },
            Engine = new ShardEngineOptions { FlushEntries = 40, JournalPreallocateBytes = 0 },
        };
        var random = new Random(seed);
        await cluster.OpenAllAsync(3);
        var names = cluster.Nodes.Keys.ToArray();
        var load = new MetadataLoad(cluster, "power");
        load.Start(writers: 8);
        for (int round = 0; round < 2; round++)
        {
            await load.WaitForMoreAsync(400);
            var disks = names.Select(name => (SimDisk)cluster.DiskOf(name)).ToArray();
            foreach (var disk in disks)
            {
                disk.StopAtCall = disk.MutatingCalls + random.Next(1, 300);
            }

            await cluster.UntilAsync(
                () => disks.Count(disk => disk.MutatingCalls >= disk.StopAtCall) > 1, "the power to fail");
            foreach (var name in names)
            {
                await cluster.KillAsync(name, random.Next());
            }

            foreach (var name in names)
            {
                await cluster.OpenAsync(name);
            }
        }

        await load.WaitForMoreAsync(50);
        await load.StopAndExpectAllAsync();
        await cluster.UntilAsync(
            () => cluster.Nodes.Values.All(node => node.Status().Shards[0].LogBaseIndex > 0), "all logs to be cut");
    }

    [Fact]
    public async Task A_leader_that_hangs_is_replaced_and_comes_back()
    {
        // The writers wait for the hung leader until their proposals time out.
        await using var cluster = new MetadataCluster(output.WriteLine)
        {
            Timing = MetadataCluster.Patient with { ProposalTimeout = TimeSpan.FromSeconds(5) },
        };
        await cluster.OpenAllAsync(3);
        var load = new MetadataLoad(cluster, "hang");
        load.Start(writers: 4);
        await load.WaitForMoreAsync(20);
        var hung = await cluster.LeaderAsync(0);
        cluster.Network.Hang(hung.Self);

        var next = await cluster.LeaderAsync(0, hung.Self);
        await load.WaitForMoreAsync(20);
        next.Self.ShouldNotBe(hung.Self);
        cluster.Network.Resume(hung.Self);

        await load.StopAndExpectAllAsync();
    }

    [Fact]
    public async Task A_leader_that_is_cut_off_answers_no_read_from_before()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("first"))).Error.ShouldBe(MetadataError.None);
        var old = await cluster.LeaderAsync(0);
        cluster.Network.Isolate(old.Self);

        // Asks the old leader all the while; what it answers after the others took a write would be stale.
        int isWritten = 0;
        int stale = 0;
        int asked = 0;
        using var stop = new CancellationTokenSource();
        var asking = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                bool mustSee = Volatile.Read(ref isWritten) != 0;
                var page = await old.Shards[0].ReadAsync(MetadataLoad.Find("second"), default);
                asked++;
                if (mustSee && page.Error == MetadataError.None && page.Rows.Count == 0)
                {
                    stale++;
                }

                await Task.Yield();
            }
        });
        await cluster.LeaderAsync(0, old.Self);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("second"))).Error.ShouldBe(MetadataError.None);
        Volatile.Write(ref isWritten, 1);
        int before = Volatile.Read(ref asked);
        await cluster.UntilAsync(() => Volatile.Read(ref asked) > before + 100, "reads of the old leader");
        cluster.Network.Rejoin(old.Self);
        await cluster.UntilAsync(() => old.BucketCache.Find("second") is not null, "the old leader to catch up");
        await stop.CancelAsync();
        await asking;

        stale.ShouldBe(0);
    }

    [Fact]
    public async Task Without_a_majority_nothing_is_answered_and_afterwards_everything_is_there()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("before"))).Error.ShouldBe(MetadataError.None);
        var leader = await cluster.LeaderAsync(0);
        cluster.Network.Isolate(leader.Self);

        var command = Ambry.Metadata.Commands.CommandCodec.Encode(MetadataLoad.Create("lost"));
        var lost = leader.Shards[0].SubmitAsync(command, default).AsTask();
        await cluster.UntilAsync(() => !leader.Shards[0].IsLeader, "the leader to step down");
        (await leader.Shards[0].SubmitAsync(command, default)).Error.ShouldBe(MetadataError.NoLeader);
        await cluster.UntilAsync(
            () => cluster.Log.With(leader.Self.Host, "Warning", "steps down").Length > 0, "the warning");
        (await cluster.SubmitAsync(0, MetadataLoad.Create("after"))).Error.ShouldBe(MetadataError.None);
        cluster.Network.Rejoin(leader.Self);

        // The next leader's entries prove that the command had no effect, so its sender may repeat it.
        (await lost).Error.ShouldBe(MetadataError.NoLeader);
        (await cluster.ReadAsync(0, MetadataLoad.Find("lost"))).Rows.ShouldBeEmpty();
        (await cluster.ReadAsync(0, MetadataLoad.Find("before"))).Rows.Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_member_that_stops_gives_leadership_away_first()
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 2);
        await cluster.OpenAllAsync(3);
        var leader = await cluster.LeaderAsync(0);
        await cluster.LeaderAsync(1);

        await cluster.StopAsync(leader.Self);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("after"))).Error.ShouldBe(MetadataError.None);
        cluster.Log.With(leader.Self.Host, "steps down").ShouldNotBeEmpty();
        await cluster.OpenAsync(leader.Self);
        await cluster.UntilAsync(
            () => cluster.Nodes[leader.Self].BucketCache.Find("after") is not null, "the member to catch up");
    }

    [Fact]
    public async Task Leadership_is_spread_over_the_members()
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 6);
        await cluster.OpenAllAsync(3);

        await cluster.UntilAsync(
            () => cluster.Nodes.Values.All(node => node.Shards.Count(shard => shard.IsLeader) == 2),
            "two shards led by each of three members");
    }
}
