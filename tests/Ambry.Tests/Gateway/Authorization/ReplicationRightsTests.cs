using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Gateway;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.S3.Xml;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>The part `rights` of the suite `targets` covers the requests.</summary>
public sealed class ReplicationRightsTests
{
    private const string All = "{'Effect':'Allow','Action':'s3:*','Resource':'@b/*'}";
    private const string Named = "{'Effect':'Allow','Action':['s3:*','s3:ReplicateObject'],'Resource':'@b/*'}";
    private const string Admin = "{'Effect':'Allow','Action':'admin:*'}";
    private const string Deny = All + ",{'Effect':'Deny','Action':'s3:GetObject',";
    private const string Allow = "{'Effect':'Allow','Action':'s3:*',";
    private const string If = "'Resource':'@b/*','Condition':";
    private const string Open = "<Tag><Key>class</Key><Value>open</Value></Tag>";

    [Theory]
    [InlineData(Deny + "'Resource':'@b/hr/*'", "<Prefix>h</Prefix>", false)]
    [InlineData(Deny + "'Resource':'@b/hr/*'", "<Prefix>hx</Prefix>", true)]
    [InlineData(Deny + "'Resource':'@b/one'", "<Prefix>one</Prefix>", false)]
    [InlineData(Deny + "'Resource':'@b/one'", "<Prefix>one/</Prefix>", true)]
    [InlineData(Deny + "'Resource':'@*/*.key'", "<Prefix>deep/down/</Prefix>", false)]
    [InlineData(Deny + "'Resource':'@?/a:?/c'", "<Prefix>a:b</Prefix>", false)]
    [InlineData(Deny + "'Resource':'@b/${aws:username}/x'", "<Prefix>ann/</Prefix>", false)]
    [InlineData(Deny + "'Resource':'@other/*','Condition':null", "", true)]
    [InlineData(Deny + If + "{'StringLike':{'s3:ExistingObjectTag/class':'se*'}}", "", false)]
    [InlineData(Deny + If + "{'StringLike':{'s3:ExistingObjectTag/class':'se*'}}", Open, true)]
    [InlineData(Deny + If + "{'Null':{'s3:ExistingObjectTag/class':false}}", "", false)]
    [InlineData(Allow + If + "{'StringNotEquals':{'s3:ExistingObjectTag/class':'secret'}}", "", false)]
    [InlineData(Allow + If + "{'StringEqualsIfExists':{'s3:ExistingObjectTag/class':'open'}}", "", false)]
    [InlineData(Allow + If + "{'StringEquals':{'s3:ExistingObjectTag/class':'open'}}", Open, true)]
    [InlineData(Allow + "'NotResource':'@b/hr/*'", "", false)]
    [InlineData(Allow + "'Resource':'@b/?'", "", false)]
    public void A_rule_needs_the_right_to_all_its_objects(string statements, string filter, bool isAllowed)
    {
        byte[] xml = Encoding.UTF8.GetBytes(
            $"<Rule><ID>1</ID><Status>Enabled</Status><Filter>{filter}</Filter><DeleteMarkerReplication><Status>"
            + "Disabled</Status></DeleteMarkerReplication><Destination><Bucket>arn:aws:s3:::copy</Bucket>"
            + "</Destination></Rule>");

        string? missing = RightsOf($"{Admin},{statements}}}", session: null)
            .FindMissing(ReplicationRule.Read(XmlTree.Parse(xml, "Rule"), "backup"));

        (missing?.Split(' ')[0]).ShouldBe(isAllowed ? null : "s3:GetObject");
    }

    [Theory]
    [InlineData(All, null, false)]
    [InlineData(All, Named + "," + Admin, false)]
    [InlineData(Named, null, true)]
    [InlineData(Named, All, false)]
    [InlineData(All + "," + Admin, null, true)]
    [InlineData(All + "," + Admin, All, false)]
    [InlineData(All + "," + Admin, Named, true)]
    [InlineData(null, All, false)]
    [InlineData(null, Named, true)]
    public void A_replicator_is_chosen_by_each_policy_that_limits_it(string? own, string? session, bool isOne) =>
        RightsOf(own, session).IsReplicator("s3:ReplicateObject", "key"u8.ToArray()).ShouldBe(isOne);

    /// <param name="own">Null for the root account.</param>
    private static ReplicationRights RightsOf(string? own, string? session)
    {
        var options = new GatewayOptions();
        var who = new Principal(own is null ? PrincipalKind.Account : PrincipalKind.User, options.OwnerId, "ann")
        {
            Policies = own is null ? [] : [Compile(own)],
            SessionPolicies = session is null ? null : [Compile(session)],
        };
        var bucket = new BucketRecord(new BucketId(1), "b", DateTimeOffset.UnixEpoch, options.OwnerId, "", 1);
        return new(who, bucket, BucketAccess.Default, ConditionValues.Empty, options);
    }

    private static NamedPolicy Compile(string statements)
    {
        string text = $"{{'Statement':[{statements}]}}".Replace('\'', '"').Replace("@", "arn:aws:s3:::");
        Policy.TryParseMinio(text, out Policy? policy, out string? error).ShouldBeTrue(error);
        return new("own", policy!);
    }
}
