using System.Text;
using System.Text.Json;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Operations;

/// <summary>`ambryctl access explain` against a running store.</summary>
public sealed class ExplainAccessTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Fact]
    public async Task Every_statement_is_shown_with_its_part_in_the_decision()
    {
        string arn = $"arn:aws:s3:::{Bucket}";
        byte[] policy = Encoding.UTF8.GetBytes($$"""
            {"Statement": [
              {"Sid": "Office", "Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "{{arn}}/*",
               "Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"} } },
              {"Sid": "a\nb", "Effect": "Deny", "Principal": "*", "Action": "s3:Get*", "Resource": "{{arn}}/secret"}]}
            """);
        await Client.SendAsync("PUT", $"/{Bucket}", [("policy", "")], body: policy);

        var (exit, text) = await ExplainAsync("anonymous", "s3:GetObject", $"{arn}/key");
        exit.ShouldBe(0, text);
        text.ShouldStartWith("denied because no resource-based policy allows the s3:GetObject action\n");
        text.ShouldContain(
            "1 Allow Office: the condition IpAddress aws:SourceIp [10.0.0.0/8] fails: the request has no");
        text.ShouldContain("b: the resource does not match");
        text.ShouldNotContain("a\nb");

        (_, text) = await ExplainAsync(
            "anonymous", "s3:GetObject", $"s3://{Bucket}/key", "--context", "aws:SourceIp=10.1.1.1");
        text.ShouldStartWith("allowed by a resource-based policy\n");
        text.ShouldContain("* 1 Allow Office: applies");

        (_, text) = await ExplainAsync("anonymous", "s3:GetObject", $"{Bucket}/secret", "--json");
        JsonSerializer.Deserialize<JsonElement>(text[text.IndexOf('{')..]).GetProperty("cause").GetString()
            .ShouldBe("with an explicit deny in a resource-based policy");
    }

    [Theory]
    [InlineData("nobody", "s3:GetObject", "there is no account, user, role or access key nobody")]
    [InlineData("anonymous", "s3:HeadObject", "s3:HeadObject is not an action")]
    [InlineData("anonymous", "s3:ListBucket", "applies to a bucket, without a key")]
    public async Task A_fault_in_the_question_is_named(string user, string action, string message)
    {
        var (exit, text) = await ExplainAsync(user, action, $"{Bucket}/key");
        exit.ShouldBe(1);
        text.ShouldContain(message);
    }

    private async Task<(int Exit, string Text)> ExplainAsync(
        string user, string action, string resource, params string[] more)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var io = new ControlStreams(text, text, ErrorIsTerminal: false, TimeProvider.System);
        string[] question = ["--user", user, "--action", action, "--resource", resource, .. more];
        string admin = new Uri(Fixture.Ambry.AdminEndpoint).Authority;
        int exit = await ControlLine.RunAsync(["access", "explain", "--admin", admin, .. question], io, default);
        return (exit, text.ToString());
    }
}
