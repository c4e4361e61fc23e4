using System.Security.Cryptography;
using System.Text;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Requests;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Auth;

/// <summary>
/// Requests with an Authorization header of version 2, signed here from the guide's rules with nothing of the product.
/// </summary>
public class OldHeaderTests
{
    private const string Now = "Tue, 27 Mar 2007 19:36:42 +0000";

    private readonly AuthWorld _world = new();

    public OldHeaderTests() =>
        _world.Clock.AdjustTime(new DateTimeOffset(2007, 3, 27, 19, 36, 42, TimeSpan.Zero));

    [Theory]
    [InlineData("GET", "/photos/puppy.jpg", "bWq2s1WEIj+Ydj0vQ697zp+IXMU=")]
    [InlineData("GET", "/?prefix=photos&max-keys=50&marker=puppy", "htDYFYduRNen8P9ZfE/s9SuKy0U=", "19:42:41")]
    [InlineData("GET", "/?acl", "c2WLPFtWHVgbEmeEG93a4cG37dM=", "19:44:46")]
    public void The_examples_of_the_guide_are_accepted(
        string method, string target, string signature, string time = "19:36:42")
    {
        var request = AuthWorld.Request(
            method,
            target,
            ("Date", Now.Replace("19:36:42", time, StringComparison.Ordinal)),
            ("Authorization", $"AWS {AuthWorld.AccessKey}:{signature}"));

        var authentication = _world.Verifier.Authenticate(request, "johnsmith");

        authentication.Credential!.AccessKey.ShouldBe(AuthWorld.AccessKey);
        authentication.IsPresigned.ShouldBeFalse();
        authentication.PayloadKind.ShouldBe(PayloadKind.Unsigned);
        _world.Refuse(request, "SignatureDoesNotMatch", 403);
    }

    [Fact]
    public void A_date_of_amazon_s_takes_the_place_of_the_other()
    {
        var request = Sign("PUT", "/b/k", $"PUT\n\ntext/plain\n\nx-amz-date:{Now}\nx-amz-meta-a:1\t2\n/b/k", [
            ("Date", "Mon, 26 Mar 2007 19:37:58 +0000"),
            ("Content-Type", "text/plain"),
            ("x-amz-date", Now),
            ("x-amz-meta-a", "1\t2"),
        ]);
        _world.Verifier.Authenticate(request).ShouldNotBeNull();
        _world.Refuse(AuthWorld.With(request, "x-amz-meta-a", "2"), "SignatureDoesNotMatch", 403);
        _world.Refuse(AuthWorld.With(request, "x-amz-meta-b", "2"), "SignatureDoesNotMatch", 403);
        _world.Refuse(AuthWorld.With(request, "x-amz-date", null), "RequestTimeTooSkewed", 403);
        _world.Refuse(AuthWorld.With(request, "x-amz-date", "Sun, 01 Jan 1950 00:00:00 GMT"), "AccessDenied", 403);
        _world.Refuse(request with { Target = "/b/k?acl" }, "SignatureDoesNotMatch", 403);
    }

    [Theory]
    [InlineData("/b", "/b")]
    [InlineData("/b/", "/b")]
    [InlineData("/b/", "/b/")]
    public void A_bucket_is_signed_with_a_slash_or_without(string signed, string sent) => _world.Verifier
        .Authenticate(Sign("GET", sent, $"GET\n\n\n{Now}\n{signed}", [("Date", Now)])).ShouldNotBeNull();

    [Theory]
    [InlineData(-16, "RequestTimeTooSkewed")]
    [InlineData(-14, null)]
    [InlineData(14, null)]
    [InlineData(16, "RequestTimeTooSkewed")]
    public void It_holds_for_a_quarter_of_an_hour(int minutes, string? code)
    {
        var request = Sign("GET", "/b/k", $"GET\n\n\n{Now}\n/b/k", [("Date", Now)]);
        _world.Clock.AdjustTime(_world.Clock.GetUtcNow().AddMinutes(minutes));
        if (code is null)
        {
            _world.Verifier.Authenticate(request).ShouldNotBeNull();
            return;
        }

        _world.Refuse(request, code, 403);
    }

    [Theory]
    [InlineData("AWS", "InvalidRequest", 400)]
    [InlineData("AWS key", "InvalidArgument", 400)]
    [InlineData("AWS :c2ln", "InvalidArgument", 400)]
    [InlineData("AWS nobody:c2ln", "InvalidAccessKeyId", 403)]
    public void What_is_no_such_header_is_refused(string authorization, string code, int status) => _world.Refuse(
        AuthWorld.Request("GET", "/b/k", ("Date", Now), ("Authorization", authorization)), code, status);

    [Fact]
    public void It_needs_a_date() =>
        _world.Refuse(Sign("GET", "/b/k", "GET\n\n\n\n/b/k", []), "AccessDenied", 403);

    [Fact]
    public void It_is_switched_off_with_the_urls()
    {
        var options = new SignatureOptions { OldUrlLifeMax = TimeSpan.Zero };
        var verifier = new SignatureVerifier(_world, _world.Clock, AuthWorld.Region, options);
        var request = Sign("GET", "/b/k", $"GET\n\n\n{Now}\n/b/k", [("Date", Now)]);
        Should.Throw<S3Exception>(() => verifier.Authenticate(request))
            .Message.ShouldContain("Please use AWS4-HMAC-SHA256");
    }

    private static S3Request Sign(
        string method, string target, string stringToSign, (string Name, string Value)[] headers)
    {
        var signature = Convert.ToBase64String(
            HMACSHA1.HashData(Encoding.UTF8.GetBytes(AuthWorld.Secret), Encoding.UTF8.GetBytes(stringToSign)));
        return AuthWorld.Request(
            method, target, [.. headers, ("Authorization", $"AWS {AuthWorld.AccessKey}:{signature}")]);
    }
}
