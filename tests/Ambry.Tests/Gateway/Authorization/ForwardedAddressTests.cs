using System.Net;
using System.Security.Cryptography;
using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Gateway;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Microsoft.AspNetCore.Http;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class ForwardedAddressTests : GatewayTest
{
    private const string Inner = """{"aws:SourceIp":["127.0.0.0/8","10.0.0.0/8","fd00::/8"]}""";
    private const string AllowInner = $$""" "Effect":"Allow","Condition":{"IpAddress":{{Inner}}} """;
    private const string DenyOuter = $$""" "Effect":"Deny","Condition":{"NotIpAddress":{{Inner}}} """;
    private const string Outsider = "X-Forwarded-For: 203.0.113.9";

    [Theory]
    [InlineData("Accept: */*", 200)]
    [InlineData("X-Forwarded-For: 10.0.0.2, 10.0.0.1:80", 200)]
    [InlineData("X-Forwarded-For: 203.0.113.9, 10.0.0.1:80", 403)]
    [InlineData(Outsider + "\r\nX-Forwarded-For: 10.0.0.1", 403)]
    [InlineData("X-Forwarded-For: fd00::1,fd00::1,fd00::1,fd00::1,fd00::1,fd00::1,fd00::1,fd00::1,fd00::1", 403)]
    [InlineData("X-Real-IP: ::ffff:10.0.0.1", 200)]
    [InlineData("Forwarded: for=10.0.0.2, proto=http;For=\"[fd00::1]:80\"", 200)]
    [InlineData("Forwarded: for=203.0.113.9, for=10.0.0.1", 403)]
    [InlineData("X-Forwarded-For: 10.0.0.1, 203.0.113.9", 403)]
    [InlineData("X-Forwarded-For: 10.0.0.1\r\n" + Outsider, 403)]
    [InlineData("X-Forwarded-For: 10.0.0.1\r\nX-Real-IP: 203.0.113.9", 403)]
    [InlineData("X-Real-IP: 10.0.0.1\r\nForwarded: for=203.0.113.9", 403)]
    [InlineData("Forwarded: for=203.0.113.9;host=\"a,for=10.0.0.1;\"", 403)]
    [InlineData("Forwarded: for=_hidden", 403)]
    [InlineData("X-Forwarded-For: 10.1", 403)]
    [InlineData("X-Forwarded-For:", 403)]
    public async Task An_imported_policy_checks_each_header_up_to_its_first_outside_address(string headers, int status)
    {
        await SetPolicyAsync(AllowInner);
        (await VisitAsync(headers)).ShouldBe(200);

        await MarkAsync(BucketSettingNames.Imported, new byte[] { 1 });
        (await VisitAsync(headers)).ShouldBe(status);

        await MarkAsync(BucketSettingNames.ImportSource, BucketSource.Other);
        (await VisitAsync(headers)).ShouldBe(200);
    }

    [Theory]
    [InlineData("IpAddress", Outsider, 403)]
    [InlineData("NotIpAddress", "X-Forwarded-For: unknown", 403)]
    [InlineData("NotIpAddress", "X-Forwarded-For: 10.0.0.1", 200)]
    public async Task A_header_gives_no_right(string test, string header, int status)
    {
        await MarkAsync(BucketSettingNames.ImportSource, BucketSource.Minio);
        await SetPolicyAsync($$""" "Effect":"Allow","Condition":{"{{test}}":{"aws:SourceIp":"203.0.113.9"} } """);

        (await VisitAsync(header)).ShouldBe(status);
    }

    [Fact]
    public async Task A_website_admits_no_outsider()
    {
        await MarkAsync(BucketSettingNames.ImportSource, BucketSource.Minio);
        await SetPolicyAsync(AllowInner);
        await SendAsync(
            "PUT",
            "website",
            "<WebsiteConfiguration><IndexDocument><Suffix>a</Suffix></IndexDocument></WebsiteConfiguration>");
        World.WebsiteDomains = [];

        (await VisitAsync("X-Real-IP: 10.0.0.1", "/")).ShouldBe(200);
        (await VisitAsync(Outsider, "/")).ShouldBe(403);
    }

    [Theory]
    [InlineData(true, "<Code>AccessDenied")]
    [InlineData(false, "<Deleted>")]
    public async Task A_bulk_deletion_meets_a_users_deny_only_in_the_dialect_of_minio(bool isMinio, string result)
    {
        World.Callers["ann"] = UserWith(Policy.AllowAll, Compile(DenyOuter, isMinio));

        var answer = await SendAsync("POST", "delete", "<Delete><Object><Key>a</Key></Object></Delete>", "ann");

        answer.Text.ShouldContain(result);
    }

    [Fact]
    public void A_missing_allow_for_the_peer_hides_no_deny_for_its_client()
    {
        var keys = ConditionValues.OfConnection(GatewayWorld.Start, IPAddress.Loopback, isSecure: true)
            .With(new Forwarding(["203.0.113.9"], BindsAllPolicies: true));
        var who = UserWith(Compile(DenyOuter, isMinio: false));
        var ask = new Ask("s3:GetObject", new Resource("bucket", "a"u8.ToArray()));

        AccessRules.Decide(who, ask, new Facts(who.Account) { Context = keys }, AccessState.Empty)
            .IsExplicitDeny.ShouldBeTrue();
    }

    [Theory]
    [InlineData("::ffff:172.17.0.1", "X-Forwarded-For", true)]
    [InlineData("fd00::1", "Forwarded", true)]
    [InlineData("198.51.100.1", "X-Forwarded-For", false)]
    [InlineData("::ffff:10.0.0.1", "X-Forwarded-For", false)]
    [InlineData("10.0.0.1", "X-Real-IP", true)]
    public void An_inner_peer_is_checked_unless_it_is_believed(string peer, string header, bool isChecked)
    {
        var http = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(peer) } };
        http.Request.Headers[header] = "203.0.113.9";

        (ClientOrigin.Of(http, [IPNetwork.Parse("10.0.0.1/32")]).Claimed != default).ShouldBe(isChecked);
    }

    private protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await World.PutAsync("/bucket/a", "inner");
    }

    private static string PolicyOf(string rule) =>
        $$"""{"Version":"2012-10-17","Statement":[{"Action":"s3:*","Resource":"arn:aws:s3:::bucket/*",{{rule}}}]}""";

    private static Policy Compile(string rule, bool isMinio) => (isMinio
        ? Policy.TryParseMinio(PolicyOf(rule), out var policy, out var error)
        : Policy.TryParse(PolicyOf(rule), PolicyKind.Identity, out policy, out error))
            ? policy!
            : throw new FormatException(error);

    private static Principal UserWith(params Policy[] policies) =>
        new(PrincipalKind.User, GatewayOptions.DefaultOwnerId, "ann")
        {
            Policies = [.. policies.Select(policy => new NamedPolicy("own", policy))],
        };

    private async Task MarkAsync(string name, ReadOnlyMemory<byte> value) =>
        await World.Store.Objects.SetBucketSettingAsync("bucket", name, value, default);

    private async Task SetPolicyAsync(string rule) =>
        (await SendAsync("PUT", "policy", PolicyOf($"\"Principal\":\"*\",{rule}"))).Status.ShouldBe(204);

    private Task<Answer> SendAsync(string method, string selector, string text, string key = GatewayWorld.AccessKey)
    {
        var body = Encoding.UTF8.GetBytes(text);
        (string, string)[] headers =
            [("x-amz-checksum-sha256", Convert.ToBase64String(SHA256.HashData(body))), ("X-Real-IP", "203.0.113.9")];
        return World.SendAsync(method, "/bucket", [(selector, "")], headers, body, key);
    }

    private async Task<int> VisitAsync(string headers, string path = "/bucket/a")
    {
        var head = Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: bucket\r\n{headers}\r\n\r\n");
        return (await RawClient.SendAsync(World.Address, head, null)).Status;
    }
}
