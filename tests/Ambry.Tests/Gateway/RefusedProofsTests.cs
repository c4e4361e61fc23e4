using Ambry.Gateway.Pipeline;
using Ambry.S3.Auth;
using Ambry.Tests.S3.Auth;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>An operator sees who guesses, and no flood.</summary>
public sealed class RefusedProofsTests : GatewayTest
{
    [Fact]
    public async Task A_wrong_signature_is_told_with_key_and_address_and_the_others_a_minute_later()
    {
        for (var i = 0; i < 20; i++)
        {
            (await GuessAsync(GatewayWorld.AccessKey)).Code.ShouldBe("SignatureDoesNotMatch");
        }

        Lines().ShouldBe([
            $"Warning 7005 Refused 127.0.0.1, which claimed access key {GatewayWorld.AccessKey}: "
            + "SignatureDoesNotMatch",
        ]);
        World.Time.Advance(RefusedProofs.Period);
        Lines()[1..].ShouldBe([
            $"Warning 7006 Refused 127.0.0.1 19 times more, for access key {GatewayWorld.AccessKey}: "
            + "SignatureDoesNotMatch",
        ]);
        World.Time.Advance(RefusedProofs.Period);
        Lines().Count.ShouldBe(2);
    }

    [Fact]
    public async Task Many_keys_are_some_lines()
    {
        for (var i = 0; i < RefusedProofs.LinesMax + 7; i++)
        {
            (await GuessAsync($"AKIA{i}")).Code.ShouldBe("InvalidAccessKeyId");
        }

        World.Time.Advance(RefusedProofs.Period);
        Lines().Count.ShouldBe(RefusedProofs.LinesMax + 1);
        Lines()[^1].ShouldBe("Warning 7007 Refused 7 more requests without a valid proof, of other keys or clients");
    }

    [Fact]
    public async Task Who_claims_nothing_and_who_proves_it_leave_no_line()
    {
        var request = AuthWorld.Request("GET", "/bucket") with { Host = World.Address.ToString() };
        (await RawClient.SendAsync(World.Address, GatewayWorld.Head(request, null), null)).Status.ShouldBe(403);
        (await World.GetAsync("/bucket")).Status.ShouldBe(200);
        World.Time.Advance(RefusedProofs.Period);
        Lines().ShouldBeEmpty();
    }

    [Fact]
    public async Task A_claimed_key_writes_no_line_of_its_own()
    {
        var expires = World.Time.GetUtcNow().ToUnixTimeSeconds() + 60;
        var request = AuthWorld.Request("GET", $"/bucket?AWSAccessKeyId=a%0A%1B[1mb&Signature=c&Expires={expires}");
        var head = GatewayWorld.Head(request with { Host = World.Address.ToString() }, null);
        (await RawClient.SendAsync(World.Address, head, null)).Status.ShouldBe(403);
        Lines().ShouldHaveSingleItem().ShouldContain("access key a\\u000a\\u001b[1mb:");
    }

    [Theory]
    [InlineData("AWS4-HMAC-SHA256 Credential=AK/IA/20130524/us-east-1/s3/aws4_request, Signature=x", "AK/IA")]
    [InlineData("AWS4-HMAC-SHA256 Credential=AKIA", "AKIA")]
    [InlineData("AWS AKIA:signature", "AKIA")]
    [InlineData("Basic dXNlcjpwYXNz", "-")]
    public void A_header_claims_a_key(string authorization, string shown) =>
        ClaimedKey.Of(AuthWorld.Request("GET", "/", ("Authorization", authorization))).ShouldBe(shown);

    [Theory]
    [InlineData("/?X-Amz-Credential=AKIA%2F20130524%2Fus-east-1%2Fs3%2Faws4_request", "AKIA")]
    [InlineData("/?X-Amz-Signature=1", "-")]
    [InlineData("/?AWSAccessKeyId=AK%0AIA&Signature=1", "AK\nIA")]
    [InlineData("/?prefix=a", null)]
    public void A_url_claims_a_key_too(string target, string? shown) =>
        ClaimedKey.Of(AuthWorld.Request("GET", target)).ShouldBe(shown);

    [Theory]
    [InlineData("wJalrXUtnFEMI/K7MDENG+bPxRfiCYsecret")]
    [InlineData("password")]
    public async Task A_secret_in_the_place_of_the_key_is_not_logged(string secret)
    {
        (await GuessAsync(secret)).Code.ShouldBe("InvalidAccessKeyId");
        (await GuessAsync(secret)).Code.ShouldBe("InvalidAccessKeyId");
        World.Time.Advance(RefusedProofs.Period);

        Lines().Count.ShouldBe(2);
        World.Log.ShouldAllBe(line => !line.Contains(secret));
    }

    private Task<Answer> GuessAsync(string accessKey)
    {
        var signer = new RequestSigner(accessKey, "wrong", World.Options.Region, World.Time.GetUtcNow())
        {
            Host = World.Address.ToString(),
        };
        return RawClient.SendAsync(World.Address, GatewayWorld.Head(signer.SignHeader("GET", "/bucket"), null), null);
    }

    private List<string> Lines()
    {
        return [.. World.Log.Where(line => line.StartsWith("Warning")).Select(line => line.TrimEnd())];
    }
}
