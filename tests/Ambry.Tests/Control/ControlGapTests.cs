using Ambry.ClusterMap.Status;
using Ambry.Tests.Replication;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Control;

/// <summary>Blobs that replicas are missing, as an operator meets them.</summary>
public class ControlGapTests
{
    private static readonly string Blob = ReplicationKit.Id(1).ToString();

    private static readonly GapStatus Gap = new(
        Blob, 4096, "127.0.0.1:6002", "its bytes fail their checksum there", DateTimeOffset.UnixEpoch);

    [Fact]
    public async Task A_blob_is_given_up_on_every_node_that_is_missing_it()
    {
        await using var cluster = new FakeCluster(nodes: 3, partitions: 1);
        (cluster[0].Gaps[0], cluster[2].Gaps[0]) = (Gap, Gap);
        (await cluster.RunAsync("cluster show --admin {admin}")).Output.ShouldContain($"missing 1 blob: {Blob}");

        ControlRun run = await cluster.RunAsync($"cluster give-up {Blob} --admin {{admin}}");

        (run.ExitCode, run.Error).ShouldBe((0, ""));
        run.Output.ShouldContain($"127.0.0.1:6001 no longer waits for {Blob}");
        run.Output.ShouldContain($"127.0.0.1:6003 no longer waits for {Blob}");
        cluster[0].Gaps.Count.ShouldBe(0);
        ControlRun again = await cluster.RunAsync($"cluster give-up {Blob} --admin {{admin}}");
        again.ExitCode.ShouldBe(1);
        again.Error.ShouldContain("no replica that answered is missing");
        (await cluster.RunAsync("cluster give-up blob --admin {admin}")).Error.ShouldContain("not the id of a blob");
    }

    [Fact]
    public async Task A_decommission_names_the_blob_that_it_waits_for()
    {
        await using var cluster = new FakeCluster(nodes: 4, partitions: 1, spares: 1);
        cluster[3].Gaps[0] = Gap;
        int asked = 0;
        cluster[3].OnRequest = line =>
        {
            if (line.Contains("/cluster/status") && ++asked == 12)
            {
                cluster[3].Gaps.Clear();
            }
        };

        ControlRun run = await cluster.RunAsync("cluster decommission 127.0.0.1:6002 --admin {admin}");

        run.ExitCode.ShouldBe(0);
        run.Output.ShouldContain($"on 127.0.0.1:6004 is missing blob {Blob} of 127.0.0.1:6002: its bytes fail");
        asked.ShouldBeGreaterThan(12);
    }

    [Theory]
    [InlineData("127.0.0.1:6002", false)]
    [InlineData("127.0.0.1:6001", true)]
    public async Task A_decommission_of_a_lost_node_waits_only_for_the_blobs_of_others(string source, bool waits)
    {
        await using var cluster = new FakeCluster(nodes: 4, partitions: 1, spares: 1);
        await cluster.StopAsync(1);
        cluster[3].Gaps[0] = Gap with { Source = source };
        int asked = 0;
        cluster[3].OnRequest = line =>
        {
            if (line.Contains("/cluster/status") && ++asked == 12)
            {
                cluster[3].Gaps.Clear();
            }
        };

        ControlRun run = await cluster.RunAsync("cluster decommission 127.0.0.1:6002 --admin {admin} --gone");

        run.ExitCode.ShouldBe(0, run.Error);
        (asked >= 12).ShouldBe(waits);
    }

    [Fact]
    public async Task A_decommission_keeps_the_old_replica_while_the_new_one_has_a_fault()
    {
        await using var cluster = new FakeCluster(nodes: 4, partitions: 1, spares: 1);
        cluster[3].Fault = "its disk is out";
        int asked = 0;
        cluster[3].OnRequest = line =>
        {
            if (line.Contains("/cluster/status") && ++asked == 20)
            {
                cluster[3].Fault = null;
            }
        };

        ControlRun run = await cluster.RunAsync("cluster decommission 127.0.0.1:6002 --admin {admin}");

        run.ExitCode.ShouldBe(0, run.Error);
        asked.ShouldBeGreaterThan(20);
        run.Output.ShouldContain("on 127.0.0.1:6004 does not serve: its disk is out");
    }
}
