using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Node.DiskSets;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;

namespace Ambry.Integration.Tests.DiskSets;

/// <summary>Three disks with a copy each of one partition.</summary>
public sealed class SurveyRoundTests
{
    private static readonly DataNodeId[] Nodes = [new("localhost", 1), new("localhost", 2), new("localhost", 3)];

    private static readonly ClusterLayout Layout =
        DiskSetLayout.Create([.. Nodes.Select(node => new SetDisk(node, "localhost", 1L << 40))], null).Layout!;

    private static readonly PartitionId Partition =
        new(Layout.PartitionLayout.Partitions.First(partition => partition.Coding is null).Id);

    private static readonly ReplicaSurvey Complete = new(new HashSet<PartitionId>(), []);
    private static readonly ReplicaSurvey CatchingUp = new(new HashSet<PartitionId> { Partition }, []);
    private static readonly ReplicaSurvey Lost = CatchingUp with { Lost = [Partition] };

    private SurveyRound _round = new(Nodes, Nodes);

    [Fact]
    public async Task A_folder_that_cannot_be_examined_is_incomplete_but_not_lost()
    {
        var replica = new Replica(Partition, Nodes[0], default, "rack", "/disk0", 1L << 30, ReplicaState.Standby);
        var disk = new SimDisk { Unexaminable = ReplicaSurvey.FolderOf(replica) };
        var recorded = new ReplicaPositions([new(Partition, new(Guid.Empty, Lsn: 7, IsOnlyCopy: false))]);

        ReplicaSurvey survey = await ReplicaSurvey.OfFoldersAsync(disk, [replica], recorded);

        survey.Incomplete.ShouldBe([Partition]);
        survey.Lost.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_disk_with_a_loss_waits_for_one_complete_copy_and_not_for_a_hung_disk()
    {
        Task<PartitionId[]> first = GiveAsync(0, Lost);
        first.IsCompleted.ShouldBeFalse();

        (await GiveAsync(1, Complete)).ShouldBeEmpty();

        (await first).ShouldBeEmpty();
    }

    [Fact]
    public async Task Neither_a_replica_that_catches_up_nor_a_failed_disk_can_rebuild_a_lost_one()
    {
        Task<PartitionId[]> first = GiveAsync(0, Lost);

        (await GiveAsync(1, CatchingUp)).ShouldBeEmpty();
        _round.Leave(Nodes[2]);

        (await first).ShouldBe([Partition]);
    }

    [Fact]
    public async Task The_disks_of_other_machines_count_as_complete()
    {
        _round = new SurveyRound(Nodes[..1], Nodes[..1]);

        (await GiveAsync(0, Lost)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_disk_that_opens_again_in_a_running_set_is_not_refused()
    {
        _round = new SurveyRound(Nodes, Nodes[..1]);
        await GiveAsync(0, Complete);

        (await GiveAsync(0, Lost)).ShouldBeEmpty();
    }

    private Task<PartitionId[]> GiveAsync(int disk, ReplicaSurvey survey) =>
        _round.FindBeyondRepairAsync(Nodes[disk], survey, Layout, default);
}
