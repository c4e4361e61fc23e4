using System.Text.Json.Nodes;
using System.Xml.Linq;
using Ambry.Gateway.Documents;
using Ambry.Import.Setup;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

public sealed class SettingRewritesTests
{
    private readonly List<string> _notes = [];

    [Theory]
    [InlineData("", 2, "", true)]
    [InlineData("docs/old/", 2, "", true)]
    [InlineData("logs/", 2, "", false)]
    [InlineData("", 10, "", false)]
    [InlineData("", 2, "<NoncurrentDays>3</NoncurrentDays>", false)]
    public void A_smaller_number_without_days_yields(string prefix, int count, string days, bool yields)
    {
        SettingRewrites.YieldsTo(Rule(prefix, count, days), Rule("docs/", 10, "")).ShouldBe(yields);

        static XElement Rule(string prefix, int count, string days) => XElement.Parse($"""
            <Rule><Status>Enabled</Status><Filter><Prefix>{prefix}</Prefix></Filter><NoncurrentVersionExpiration>
            {days}<NewerNoncurrentVersions>{count}</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule>
            """);
    }

    [Fact]
    public void With_a_deny_every_statement_of_minios_policy_is_limited_to_unsigned_callers()
    {
        const string Policy = """
            {"Statement": [{"Effect": "Allow"}, {"Effect": "Deny", "Condition": {"StringEquals": {"a": "b"}}}]}
            """;

        JsonNode.Parse(SettingRewrites.AdaptMinioPolicy(Policy, _notes))!["Statement"]!.AsArray()
            .Select(statement => statement!["Condition"]!["StringEquals"]!.ToJsonString())
            .ShouldBe(["""{"aws:PrincipalType":"Anonymous"}""", """{"a":"b","aws:PrincipalType":"Anonymous"}"""]);
    }

    [Fact]
    public void Lifecycle_rules_lose_their_transitions_and_go_if_nothing_is_left()
    {
        var rules = XElement.Parse("""
            <L><Rule><ID>a</ID><Prefix>p</Prefix><Transition/><Expiration><Days>1</Days></Expiration></Rule>
            <Rule><ID>b</ID><Filter/><Transition/></Rule></L>
            """);

        SettingRewrites.Adapt(BucketDocumentKind.Lifecycle, rules, _notes)!.ToString(SaveOptions.DisableFormatting)
            .ShouldBe("<L><Rule><ID>a</ID><Expiration><Days>1</Days></Expiration>"
                + "<Filter><Prefix>p</Prefix></Filter></Rule></L>");
        _notes.Count.ShouldBe(2);
    }
}
