using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.Lifecycle.RuleXml;

namespace Ambry.Tests.Gateway;

public sealed class BucketLifecycleTests : GatewayTest
{
    private const string MinimumSize = "x-amz-transition-default-minimum-object-size";

    [Fact]
    public async Task Rules_come_back_as_they_were_sent_until_they_are_deleted()
    {
        const string NoMarkers = "<Days>1</Days><ExpiredObjectDeleteMarker>false</ExpiredObjectDeleteMarker>";
        string rules = Rule(Element("Expiration", NoMarkers), Prefix(""), "a &amp; &lt;b&gt;")
            + Rule(Uploads(7), id: "all") + Rule(Date("2030-01-01T02:00:00+02:00"), Prefix(" "), "space");

        (await PutAsync(rules))[MinimumSize].ShouldBe("all_storage_classes_128K");

        var answer = await GetAsync();
        answer.Text.ShouldEndWith(rules + "</LifecycleConfiguration>");
        answer[MinimumSize].ShouldBe("all_storage_classes_128K");
        (await World.SendAsync("DELETE", "/bucket", [("lifecycle", "")])).Status.ShouldBe(204);
        (await GetAsync()).Code.ShouldBe("NoSuchLifecycleConfiguration");
    }

    [Fact]
    public async Task A_thousand_old_style_rules_get_ids()
    {
        (await PutAsync([.. Enumerable.Repeat("\r\n " + OldRule(Days(1)), 1000)])).Status.ShouldBe(200);

        (await GetAsync()).Values("ID").Distinct().Count().ShouldBe(1000);
    }

    [Fact]
    public async Task Invalid_rules_are_refused_and_change_nothing()
    {
        var cases = new Dictionary<string, string[]>
        {
            ["MalformedXML"] =
            [
                "", string.Concat(Enumerable.Repeat(Rule(Days(1)), 1001)), Rule(Days(1), status: "enabled"),
                $"<Rule><Status>Enabled</Status>{Days(1)}</Rule>", Rule(Days(1) + Prefix("a")), Rule(Days(1), "logs/"),
                Rule(Days(1), Prefix("a") + TempTag), Rule(Days(1), "<prefix>a</prefix>"), Rule(Days(1) + Days(2)),
                Rule("<Expiration><Days>1</Days><Date>2030-01-01</Date></Expiration>"), Rule("<Expiration/>"),
                Rule(Date("20300101")), Rule(Days("1.5")), Rule(Days(1), Prefix(Prefix("a"))),
            ],
            ["InvalidRequest"] =
            [
                Rule(""), Rule(Days(1)) + OldRule(Days(1)),
                Rule(Markers, TempTag), Rule(Uploads(1), TempTag), OldRule(Noncurrent(1, kept: 1)),
                Rule(Days(1), Element("And", SizeBetween(5, 5))), Rule(Days(1), Prefix(new string('a', 1025))),
            ],
            ["InvalidArgument"] =
            [
                Rule(Days(0)), Rule(Date("2030-01-01T10:00:00Z")), Rule(Noncurrent(1, kept: 101)),
                Rule(Days(1), id: new string('a', 256)), Rule(Days(1), id: "a") + Rule(Days(2), id: "a"),
            ],
            ["InvalidTag"] = [Rule(Days(1), Element("And", TempTag + TempTag))],
            ["NotImplemented"] = [Rule("<Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>")],
        };

        foreach (var (code, rules) in cases.SelectMany(pair => pair.Value.Select(rules => (pair.Key, rules))))
        {
            (await PutAsync(rules)).Code.ShouldBe(code, rules);
        }

        (await GetAsync()).Status.ShouldBe(404);
    }

    [Fact]
    public async Task Responses_name_the_earliest_rule()
    {
        const string Expected = "expiry-date=\"Thu, 26 Nov 2026 00:00:00 GMT\", rule-id=\"a%20%22b%22\"";
        await PutAsync(Rule(Days(int.MaxValue)), Rule(Days(9), Prefix("l")), Rule(Days(2), Prefix("log"), "a \"b\""));

        (await World.PutAsync("/bucket/log", "x"))["x-amz-expiration"].ShouldBe(Expected);
        (await World.GetAsync("/bucket/log"))["x-amz-expiration"].ShouldBe(Expected);
        (await World.HeadAsync("/bucket/log"))["x-amz-expiration"].ShouldBe(Expected);
        (await World.PutAsync("/bucket/other", "x"))["x-amz-expiration"].ShouldBeNull();
    }

    [Fact]
    public async Task An_upload_shows_when_it_will_be_aborted()
    {
        await PutAsync(Rule(Uploads(7), id: "uploads"));

        var created = await World.SendAsync("POST", "/bucket/key", [("uploads", "")]);
        var listed = await World.QueryAsync("/bucket/key", ("uploadId", created.Value("UploadId")!));

        created["x-amz-abort-date"].ShouldBe("Tue, 01 Dec 2026 00:00:00 GMT");
        listed["x-amz-abort-rule-id"].ShouldBe("uploads");
    }

    private static string OldRule(string actions) => $"<Rule><Status>Enabled</Status><Prefix/>{actions}</Rule>";

    private Task<Answer> PutAsync(params string[] rules) =>
        World.PutDocumentAsync("/bucket", "lifecycle", Document(rules));

    private Task<Answer> GetAsync() => World.QueryAsync("/bucket", ("lifecycle", ""));
}
