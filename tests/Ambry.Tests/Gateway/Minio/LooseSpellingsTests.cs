using Ambry.Gateway;
using Ambry.Tests.S3.Auth;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Minio;

public sealed class LooseSpellingsTests : GatewayTest
{
    private protected override GatewayOptions Options => new() { IsLenient = true };

    [Theory]
    [InlineData("Basic YTpi", "/bucket/key", 200)]
    [InlineData("Basic YTpi", "/bucket/other", 403)]
    [InlineData("AWS key:signature", "/bucket/key", 400)]
    public async Task A_link_alone_decides_beside_another_login(string login, string path, int status)
    {
        await World.PutAsync(path, "content");
        var signer = new RequestSigner(GatewayWorld.AccessKey, GatewayWorld.Secret, Options.Region, GatewayWorld.Start)
        {
            Host = World.Address.ToString(),
        };
        var link = AuthWorld.With(signer.Presign("GET", "/bucket/key", 60), "Authorization", login);
        link = link with { Target = link.Target.Replace("/bucket/key", path, StringComparison.Ordinal) };

        (await RawClient.SendAsync(World.Address, GatewayWorld.Head(link, null), null)).Status.ShouldBe(status);
    }

    [Fact]
    public async Task A_lock_may_be_in_lower_case_and_a_tag_may_have_a_bare_blank()
    {
        await World.SendAsync("PUT", "/locked", headers: [("x-amz-bucket-object-lock-enabled", "true")]);

        var answer = await World.PutAsync(
            "/locked/key",
            "",
            ("content-md5", "1B2M2Y8AsgTpgAmY7PhCfg=="),
            ("x-amz-object-lock-mode", "governance"),
            ("x-amz-object-lock-retain-until-date", "2040-01-01T00:00:00Z"),
            ("x-amz-object-lock-legal-hold", "on"),
            ("x-amz-tagging", "team=a b"));

        answer.Status.ShouldBe(200);
        (await World.QueryAsync("/locked/key", ("retention", ""))).Values("Mode").ShouldBe(["GOVERNANCE"]);
        (await World.QueryAsync("/locked/key", ("legal-hold", ""))).Values("Status").ShouldBe(["ON"]);
        (await World.QueryAsync("/locked/key", ("tagging", ""))).Values("Value").ShouldBe(["a b"]);
    }
}
