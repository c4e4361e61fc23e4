using System.Text;
using Ambry.Gateway;
using Ambry.Gateway.Lifecycle;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Xml;
using Ambry.Tests.Objects.Lifecycle;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.Lifecycle.RuleXml;

namespace Ambry.Tests.Gateway;

public sealed class MinioDocumentTests : GatewayTest
{
    private const string Read =
        "'Effect':'Allow','Principal':'*','Action':'s3:GetObject','Resource':'arn:aws:s3:::bucket/*'";

    private protected override GatewayOptions Options => new() { IsLenient = true };

    [Theory]
    [InlineData("{ 'Statement': {READ} }", "{ 'Statement': {READ} }")]
    [InlineData("{'ID':'a','statement':[{READ,'condition':null,'NotAction':[]}]}", "{'Id':'a','Statement':[{READ}]}")]
    [InlineData("{'Statement':[{'Sid':'a',READ},{'SID':'a',READ}]}", "{'Statement':[{'Sid':'a',READ},{READ}]}")]
    [InlineData(
        "{'Statement':{'Effect':'Deny','Principal':{'aws':'*'},'Action':'s3:*','Resource':'arn:aws:s3:::*/a'}}",
        "{'Statement':{'Effect':'Deny','Principal':{'AWS':'*'},'Action':'s3:*','Resource':'arn:aws:s3:::bucket*/a'}}")]
    public async Task A_policy_is_stored_in_the_spelling_of_aws(string sent, string stored)
    {
        (await PutPolicyAsync(sent)).Status.ShouldBe(204);

        (await World.QueryAsync("/bucket", ("policy", ""))).Text.ShouldBe(Expand(stored));
    }

    [Theory]
    [InlineData("'Sid':'b',READ,'Condtion':null", "Unknown field: Condtion, in statement 2 with the Sid: b")]
    [InlineData("READ,'effect':'Deny'", "effect, in statement 2")]
    [InlineData("READ,'Condition':[]", "Condition, in statement 2")]
    [InlineData("READ,'condition':{'Null':{'aws:Referer':'true'},'Null':{'aws:userid':'true'}}", "in statement 2")]
    [InlineData("'Effect':'Allow','Principal':'*','Action':'s3:*','Resource':'arn:aws:s3:::o*'", "invalid resource")]
    [InlineData(
        "'Effect':'Deny','Principal':'*','Action':['s3:HeadBucket','s3:PutObject'],'Resource':'arn:aws:s3:::*'",
        "s3:HeadBucket, in statement 2")]
    public async Task A_statement_that_could_widen_is_refused_by_name(string statement, string message) =>
        (await PutPolicyAsync("{'Statement':[{READ},{" + statement + "}]}")).Value("Message")!.ShouldContain(message);

    [Fact]
    public async Task A_policy_without_statements_removes_the_policy()
    {
        await PutPolicyAsync("{'Statement':{READ}}");

        (await PutPolicyAsync("{'Version':'2012-10-17','Statement':[]}")).Status.ShouldBe(204);

        (await World.QueryAsync("/bucket", ("policy", ""))).Code.ShouldBe("NoSuchBucketPolicy");
    }

    [Fact]
    public async Task A_refused_rule_is_named_with_its_element()
    {
        string document = Document(Rule(Days(1)), Rule(Days(1), "<Prefx>a</Prefx>", "logs"));

        var answer = await World.PutDocumentAsync("/bucket", "lifecycle", document);

        answer.Value("Message").ShouldEndWith("Filter does not take Prefx (rule 2, 'logs').");
    }

    [Fact]
    public async Task A_number_without_days_applies_at_once_and_is_idle_for_a_reader_without_its_mark()
    {
        await using var world = await LifecycleWorld.CreateAsync(VersioningMode.Enabled, Rule(Uploads(1)));
        foreach (char key in "aaaaabbbbb")
        {
            await world.PutAsync($"{key}");
        }

        List<string> all = await world.ListAsync();
        byte[] sent = Encoding.UTF8.GetBytes(Document(Rule(Keep(3), Prefix("a")), Rule(Keep(1))));
        var stored = LifecycleDocument.Parse(sent, null, "rule", isLenient: true).ToStored();
        var asOlder = XmlTree.Parse(stored, "LifecycleConfiguration").All("Rule")
            .Select(rule => LifecycleRuleReader.Read(rule, isLenient: false).NoncurrentDays);
        asOlder.ShouldBe([int.MaxValue, int.MaxValue]);

        await world.SetAsync(BucketSettingNames.Lifecycle, stored);
        await world.PassAsync(days: 0);

        (await world.ListAsync()).ShouldBe([.. all[..4], .. all[5..7]]);

        static string Keep(int count) =>
            Element("NoncurrentVersionExpiration", Element("NewerNoncurrentVersions", count));
    }

    private static string Expand(string text) => text.Replace("READ", Read).Replace('\'', '"');

    private Task<Answer> PutPolicyAsync(string text) =>
        World.SendAsync("PUT", "/bucket", [("policy", "")], body: Encoding.UTF8.GetBytes(Expand(text)));
}
