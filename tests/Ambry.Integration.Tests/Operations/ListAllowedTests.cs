using System.Text;
using System.Text.Json;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Operations;

/// <summary>`ambryctl access who` against a running store.</summary>
public sealed class ListAllowedTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Fact]
    public async Task Anonymous_is_listed_only_where_the_condition_holds()
    {
        byte[] policy = Encoding.UTF8.GetBytes($$"""
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
              "Resource": "arn:aws:s3:::{{Bucket}}/*", "Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"} } } }
            """);
        await Client.SendAsync("PUT", $"/{Bucket}", [("policy", "")], body: policy);

        (await WhoAsync(0, "s3:GetObject")).ShouldStartWith("arn:aws:iam::000000000000:root because");
        (await WhoAsync(0, "s3:GetObject", "--context", "aws:SourceIp=10.1.1.1"))
            .ShouldStartWith("anonymous by a resource-based policy");
    }

    [Fact]
    public async Task Allowed_users_and_roles_are_listed_once_over_several_pages()
    {
        string[] readers = [.. Enumerable.Range(100, 150).Select(number => $"who-{number}")];
        await ApplyAsync($$"""
            name: who
            groups:
              who: {policies: [AmazonS3ReadOnlyAccess]}
            roles:
              who-role:
                policies: [AmazonS3FullAccess]
                trust: {Statement: [{Effect: Allow, Action: "sts:AssumeRole", Principal: {AWS: "000000000000"} }]}
            users:
              who-denied: {groups: [who], policies: [AWSDenyAll]}
              {{string.Join("\n  ", readers.Select(name => name + ": {groups: [who]}"))}}
            """);

        string text = await WhoAsync(0, "s3:GetObject", "--json");
        string writers = await WhoAsync(0, "s3:PutObject");
        await ApplyAsync("name: who");

        JsonElement.Parse(text[text.IndexOf('{')..]).GetProperty("principals").EnumerateArray()
            .Select(one => one.GetProperty("name").GetString()!)
            .Where(name => name.StartsWith("who-", StringComparison.Ordinal))
            .ShouldBe(readers.Append("who-role"));
        writers.ShouldContain("role/who-role by an identity-based policy: arn:aws:iam::aws:policy/AmazonS3FullAccess");
        writers.ShouldNotContain("user/who-");
    }

    [Theory]
    [InlineData("s3:ListBucket", "a=b", "applies to a bucket, without a key")]
    [InlineData("s3:GetObject", "a", "KEY=VALUE")]
    public async Task A_fault_in_the_question_is_named(string action, string context, string message) =>
        (await WhoAsync(1, action, "--context", context)).ShouldContain(message);

    private Task<string> WhoAsync(int exit, string action, params string[] more) =>
        ControlAsync(exit, ["who", "--action", action, "--resource", $"{Bucket}/key", .. more]);

    private async Task ApplyAsync(string text)
    {
        string path = Path.GetTempFileName();
        await File.WriteAllTextAsync(path, text);
        await ControlAsync(0, ["apply", path]);
        File.Delete(path);
    }

    private async Task<string> ControlAsync(int exit, string[] words)
    {
        using var text = new StringWriter();
        var io = new ControlStreams(text, text, ErrorIsTerminal: false, TimeProvider.System);
        string admin = new Uri(Fixture.Ambry.AdminEndpoint).Authority;
        (await ControlLine.RunAsync(["access", .. words, "--admin", admin], io, default)).ShouldBe(exit, $"{text}");
        return text.ToString();
    }
}
