using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage.Engine;
using Ambry.Protocol;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using static Ambry.Testing.Metadata.MetadataCluster;

namespace Ambry.Tests.Metadata.Placement;

/// <summary>The folder of a node that gives up shard 1, in which it had voted and applied one entry.</summary>
public sealed class VacantShardTests
{
    private static readonly MemberSet Others = new([Name(2), Name(3), Name(4)]);

    [Fact]
    public async Task A_power_cut_at_any_step_leaves_the_whole_copy_or_an_empty_learner_and_always_the_vote()
    {
        for (var (call, isDone) = (0, false); !isDone; call++)
        {
            var disk = new SimDisk();
            await using var before = await FillAsync(disk);
            disk.StopAtCall = disk.MutatingCalls + call;
            isDone = await Record.ExceptionAsync(async () =>
            {
                await before.VacateAsync(1, Others, asOf: 9, default);
                await before.OccupyAsync(1, default);
            }) is null;

            await using var after = await OpenAsync(disk.Crash(call));
            await after.OccupyAsync(1, default);

            var (log, entries) = (after.Logs.For(1), after.Members[1].IsLearner ? 0L : 1L);
            (log.Term, log.Vote.Length, log.LastIndex, after.States[1]!.AppliedIndex, after.States[1]!.HasFailed)
                .ShouldBe((7, 1, entries, entries, false), $"call {call}");
            (isDone && (entries > 0 || call < 10)).ShouldBeFalse();
        }
    }

    [Fact]
    public async Task A_full_disk_gives_up_its_copy_and_shuts_out_earlier_releases()
    {
        var disk = new SimDisk();
        await using var member = await FillAsync(disk);
        disk.WriteFault = _ => disk.FileExists("mapping/shard-0001/shard.db") ? new DiskFullException("", null) : null;

        await member.VacateAsync(1, Others, asOf: 9, default);

        (member.HasCopy(1), disk.Contents("mapping/manifest")[4]).ShouldBe((false, (byte)CommandLevel.Placement));
    }

    [Fact]
    public async Task A_lost_manifest_keeps_the_shard_count_and_a_lost_mark_is_refused()
    {
        var disk = new SimDisk();
        await using (var member = await FillAsync(disk))
        {
            await member.VacateAsync(1, Others, asOf: 9, default);
        }

        disk.Delete("mapping/manifest");
        await using (var member = await OpenAsync(disk))
        {
            member.States.Select(state => state is null).ShouldBe([false, true]);
        }

        disk.Delete("mapping/raft/members-0001");
        await Should.ThrowAsync<MetadataLostException>(() => OpenAsync(disk));
    }

    private static async Task<MemberComponents> FillAsync(SimDisk disk)
    {
        var member = await OpenAsync(disk);
        await member.Members[1].BecomeVoterAsync();
        await member.Logs.For(1).SetTermAsync(7, new byte[1], default);
        await member.Logs.For(1).AppendAsync(1, [new(1, 7, RaftLogKinds.Nothing, default)], default);
        member.States[1]!.Apply(1, [new ShardChange(new byte[1], new byte[1])]);
        await member.States[1]!.DisposeAsync();
        member.States[1] = null;
        return member;
    }

    private static async Task<MemberComponents> OpenAsync(SimDisk disk)
    {
        var setup = new MetadataNodeSetup
        {
            Disk = disk,
            Folder = "mapping",
            Options = new() { ShardCount = 2, LogSegmentBytes = 64 * 1024 },
            Self = Name(1),
            FirstMembers = [Name(1), Name(2), Name(3)],
            Client = null!,
            Ids = new RandomIdSource(),
            Time = TimeProvider.System,
            Logs = NullLoggerFactory.Instance,
        };
        var member = new MemberComponents(setup, NullLogger.Instance);
        await member.OpenAsync(default);
        return member;
    }
}
