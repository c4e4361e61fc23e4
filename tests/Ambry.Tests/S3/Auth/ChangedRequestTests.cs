using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Auth;

public class ChangedRequestTests
{
    private readonly AuthWorld _world = new();

    private SignatureVerifier Lenient => new(_world, _world.Clock, AuthWorld.Region, new() { IsLenient = true });

    [Theory]
    [InlineData("identity", "gzip, br")]
    [InlineData("identity", null)]
    [InlineData("gzip", "gzip, br")]
    public void A_proxy_may_change_only_the_accepted_encodings(string original, string? sent)
    {
        var request = _world.Signer.SignHeader("GET", "/key", headers: [("accept-encoding", original)]);
        request = AuthWorld.With(request, "Accept-Encoding", sent);

        _world.Verifier.Authenticate(request).Credential.ShouldNotBeNull();
        _world.Refuse(request with { Target = "/other" }, "SignatureDoesNotMatch", 403);
    }

    [Theory]
    [InlineData("identity")]
    [InlineData("gzip, br")]
    public void A_proxy_may_answer_a_signed_expectation_itself(string encodings)
    {
        var request = _world.Signer.SignHeader(
            "PUT", "/key", headers: [("accept-encoding", "identity"), ("expect", "100-continue")]);
        request = AuthWorld.With(AuthWorld.With(request, "Expect", null), "Accept-Encoding", encodings);

        _world.Verifier.Authenticate(request).Credential.ShouldNotBeNull();
        _world.Refuse(request with { Target = "/other" }, "SignatureDoesNotMatch", 403);
    }

    [Theory]
    [InlineData("HEAD", "store", "/key", "signed as HEAD")]
    [InlineData("GET", "store:9000", "/key", "removed the port")]
    [InlineData("GET", "store", "/s3/key", "removed a prefix")]
    public void Another_target_is_refused_with_its_cause(string method, string host, string path, string cause)
    {
        var signer = new RequestSigner(AuthWorld.AccessKey, AuthWorld.Secret, AuthWorld.Region, AuthWorld.Start)
        {
            Host = host,
        };
        var request = signer.SignHeader(method, path) with { Method = "GET", Host = "store", Target = "/key" };

        _world.Refuse(request, "SignatureDoesNotMatch", 403).Message.ShouldContain(cause);
    }

    [Fact]
    public void A_signed_hash_cannot_be_removed_to_send_another_body()
    {
        var request = AuthWorld.With(_world.Signer.SignHeader("PUT", "/key"), "x-amz-content-sha256", null);

        Should.Throw<S3Exception>(() => Lenient.Authenticate(request)).Error.ShouldBe(S3Errors.SignatureDoesNotMatch);
    }

    [Fact]
    public void An_empty_region_is_refused_where_one_is_configured()
    {
        var signer = new RequestSigner(AuthWorld.AccessKey, AuthWorld.Secret, "", AuthWorld.Start);

        Should.Throw<S3Exception>(() => Lenient.Authenticate(signer.SignHeader("GET", "/key")))
            .Message.ShouldContain("expecting 'us-east-1'");
    }
}
