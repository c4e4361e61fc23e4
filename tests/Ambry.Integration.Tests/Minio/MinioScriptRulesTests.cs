using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Minio;
using Ambry.Admin.Observation;
using Ambry.Feed.Replication;
using Ambry.Gateway.Replication;
using Ambry.Host.Components;
using Ambry.Identity.Query;
using Ambry.Metadata.Feed;
using Ambry.S3.Xml;

namespace Ambry.Integration.Tests.Minio;

/// <summary>The pure rules behind `mc admin config`, `mc admin info` and `mc replicate`.</summary>
public sealed class MinioScriptRulesTests
{
    private const string OfMc = """
        <Rule><ID>r</ID><Status>Enabled</Status>
        <DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>
        <DeleteReplication><Status>Enabled</Status></DeleteReplication>
        <Destination><Bucket>arn:minio:replication::target:copies</Bucket></Destination>
        <Filter><Prefix>in/</Prefix><And></And><Tag></Tag></Filter>
        <SourceSelectionCriteria><ReplicaModifications><Status>Enabled</Status></ReplicaModifications>
        </SourceSelectionCriteria><ExistingObjectReplication><Status></Status></ExistingObjectReplication></Rule>
        """;

    private static readonly ReplicationRule Rule =
        ReplicationRule.Read(RuleSwitches.FromMinioGo(Sent), "") with { Start = [0], DeletionsAfter = [7] };

    private static XmlTree Sent => XmlTree.Parse(Encoding.UTF8.GetBytes(OfMc), "Rule");

    [Theory]
    [InlineData("notify_webhook auth_token=Basic abc= queue_dir=", "auth_token", "Basic abc=")]
    [InlineData("notify_webhook:a comment='an endpoint=b' endpoint=c", "comment", "an endpoint=b")]
    [InlineData("notify_postgres connection_string=host=db user=u table=t", "connection_string", "host=db user=u")]
    [InlineData("notify_nats:1 subject=\"s\" streaming=\"off\" ping_interval=0", "subject", "s")]
    public void A_value_ends_at_the_next_key(string line, string key, string value) =>
        ConfigLine.Parse(line, TargetTypes.All).ReadValues()[key].ShouldBe(value);

    [Theory]
    [InlineData("\r")]
    [InlineData("\r\n")]
    public void Every_kind_of_line_end_separates_targets(string end) =>
        ConfigLine.ParseAll($"notify_webhook:a endpoint=a{end}notify_webhook:b endpoint=b{end}", TargetTypes.All)
            .Select(line => line.Id).ShouldBe(["a", "b"]);

    [Theory]
    [InlineData("notify_nats subject=s streaming=on", "streaming")]
    [InlineData("notify_webhook endpoint=e auth_tokn=hidden", "auth_tokn")]
    [InlineData("notify_mysql dsn_string=hidden", "notify_mysql")]
    public void A_refusal_names_the_key_and_no_value(string line, string name)
    {
        var refusal = Should.Throw<QueryException>(() => ConfigLine.Parse(line, TargetTypes.All).ReadValues());

        refusal.Message.ShouldContain(name);
        refusal.Message.ShouldNotContain("hidden");
    }

    [Fact]
    public void A_stored_rule_keeps_its_switches_where_earlier_releases_skip_them()
    {
        var stored = new ReplicationRules("", [Rule], 0).ToStored(rule => rule);

        var now = ReplicationRules.FromStored(stored).All[0];
        var earlier = ReplicationRule.FromStored(XmlTree.Parse(stored, ReplicationRules.Root).Require("Rule"), "");
        (now.Prefix, now.SendsDeletions, now.SendsReplicaChanges).ShouldBe(("in/", true, true));
        now.DeletionsAfter.ShouldBe([7UL]);
        (earlier.Prefix, earlier.SendsDeletions, earlier.SendsReplicaChanges).ShouldBe(("in/", false, false));
    }

    [Theory]
    [InlineData(ChangeCause.Delete, 8, true)]
    [InlineData(ChangeCause.Delete, 7, false)]
    [InlineData(ChangeCause.Lifecycle, 8, false)]
    [InlineData(ChangeCause.Replication, 8, false)]
    [InlineData(ChangeCause.Site, 8, false)]
    public void Only_a_clients_deletion_after_the_rule_is_sent(ChangeCause cause, ulong sequence, bool isSent)
    {
        var record = new FeedRecord(RecordKind.Removed, new(cause), default) { Position = new(sequence, 0) };

        (VersionChange.Of(record)?.Concerns(Rule) == true).ShouldBe(isSent);
    }

    [Fact]
    public void A_failed_disk_and_a_silent_machine_stay_in_the_list()
    {
        var report = new ProcessReport([], "1", 5, null, [new("/a", "healthy", 10, 4)], new(0, 0, 0, 0, []), []);
        NodeSummary[] nodes =
        [
            new("one:1", NodeSummary.Unreachable, null) { Machine = "one" },
            new("one:2", NodeSummary.Up, report) { Machine = "one" },
            new("two:1", NodeSummary.Unreachable, null) { Machine = "two" },
        ];

        var store = StoreMachines.Of(
            nodes, new HashSet<string>(), new([]), new Dictionary<string, string> { ["one:1"] = "/b" }, new(Parity: 1));

        store.All.Select(machine => machine.IsOnline).ShouldBe([true, false]);
        store.Drives.Select(drive => $"{drive.Path} {drive.IsOnline} {drive.UsedBytes}")
            .ShouldBe(["/b False 0", "/a True 6", "two:1 False 0"]);
    }
}
