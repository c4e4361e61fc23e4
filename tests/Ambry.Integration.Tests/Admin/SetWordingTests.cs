using Ambry.Admin.Api;
using Ambry.Admin.Status;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.ClusterMap.Status;
using Ambry.Control;

namespace Ambry.Integration.Tests.Admin;

/// <summary>The status of three machines with two disks each.</summary>
public sealed class SetWordingTests
{
    private const string Jargon = "(?i)partition|shard|member|replica|fragment|leader|blob|peer";

    private static readonly SetDisk[] Disks =
        [.. Enumerable.Range(0, 6).Select(i => new SetDisk(new($"m{i / 2}", 1 + (i % 2)), $"m{i / 2}", 1L << 40))];

    private static readonly ClusterLayout Layout = DiskSetLayout.Create(Disks, null).Layout!;
    private static readonly ProcessReport Report = new(["data"], "1", 1, null, [], new(1, 1, 100, 99, []), []);

    [Fact]
    public void A_lost_disk_is_named_by_its_machine_and_folder() => Describe(Survey(null, 3))
        .ShouldHaveSingleItem().ShouldStartWith("attention: m1: The disk /data2 is out of service.");

    [Fact]
    public void A_lost_machine_has_a_finding_for_each_disk_and_one_paragraph()
    {
        StatusSummary status = Survey(null, 2, 3);

        status.Findings.Select(finding => $"{finding.Kind} {finding.Node}")
            .ShouldBe(["nodeUnreachable m1:1", "nodeUnreachable m1:2"]);
        Describe(status).ShouldHaveSingleItem().ShouldContain("`ambryctl cluster replace m1 NEW`");
    }

    [Theory]
    [InlineData(0, "Requests fail")]
    [InlineData(1, "Requests for some objects fail")]
    public void The_loss_of_two_machines_is_told_by_disks_and_objects(int shard, string outage)
    {
        MetadataReport metadata =
            new("replicated", [new("m0:1", "is not ready in 1 shards")], [new(shard, null, 1, 1, [new("m0:1", 1)])]);

        StatusSummary status = Survey(metadata, 2, 3, 4, 5);

        status.Findings.Select(finding => finding.Kind).Distinct().ShouldBe(
            ["partitionDown", "lastReplica", "noLeader", "nodeUnreachable", "metadataReplica"], ignoreOrder: true);
        status.Findings.Single(finding => finding.Kind == "noLeader").Problem.ShouldStartWith(outage);
        string.Concat(status.Findings.Select(finding => finding.Problem + finding.Remedy)).ShouldNotMatch(Jargon);
    }

    [Fact]
    public void A_disk_that_is_down_behind_or_incomplete_is_named_by_its_folder()
    {
        ReplicaStatus replica = new(7, "/data2", ReplicaState.Bootstrap, false, true, false, 1, 100, 1)
        {
            Peers = [new("m1:1", 1, 901, DateTimeOffset.UnixEpoch)],
            Gaps = [new("id", 1, "m1:1", "damaged", DateTimeOffset.UnixEpoch)],
        };
        var node = new NodeStatus("m0:2", 1, [], [replica, replica with { Fault = "no room" }]);

        string[] problems = [.. ProcessRules.CheckNode(node, isInSet: true).Select(finding => finding.Problem)];

        problems.Length.ShouldBe(4);
        problems.ShouldAllBe(problem => problem.Contains("/data2", StringComparison.Ordinal));
        string.Concat(problems).ShouldNotMatch(Jargon);
        ProcessRules.CheckNode(node, isInSet: false).ShouldAllBe(
            finding => finding.Problem.Contains("partition", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("noLeader", 2)]
    [InlineData("disk", 4)]
    public void Failed_workers_share_a_paragraph_only_while_the_metadata_is_away(string kind, int paragraphs)
    {
        StatusFinding[] workers =
            [.. Enumerable.Range(1, 3).Select(i => Findings.Attention("worker", $"{i} failed", "", ""))];

        Describe(Survey(null) with { Findings = [Findings.Failing(kind, "", "", ""), .. workers] })
            .Length.ShouldBe(paragraphs);
    }

    private static string[] Describe(StatusSummary status) => [.. FindingText.Describe(status)];

    private static StatusSummary Survey(MetadataReport? metadata, params int[] lost)
    {
        NodeSummary[] nodes = [.. Enumerable.Range(0, Disks.Length).Select(i => new NodeSummary(
            $"m{i / 2}:{1 + (i % 2)}",
            lost.Contains(i) ? NodeSummary.Unreachable : NodeSummary.Up,
            lost.Contains(i) ? null : Report)
        {
            Machine = $"m{i / 2}",
            Folder = $"/data{1 + (i % 2)}",
        })];
        return new("", default, ClusterRules.Check(nodes, Layout, metadata), [], new(0, 0, 0), nodes, metadata);
    }
}
