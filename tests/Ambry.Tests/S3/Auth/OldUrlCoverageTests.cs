using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Auth;

/// <summary>Whoever holds a URL signed with version 2 can ask with it for what was signed, and for how long.</summary>
public class OldUrlCoverageTests
{
    private const long Expiry = 1_175_139_620;

    private readonly AuthWorld _world = new();

    public OldUrlCoverageTests() => _world.Clock.AdjustTime(DateTimeOffset.FromUnixTimeSeconds(Expiry));

    /// <summary>Listening takes no version 2 signature at all; see ListenSignatureTests.</summary>
    public static TheoryData<S3OperationKind> Selected =>
        [.. S3OperationTable.All.Where(row => row.Selector is not (null or "events")).Select(row => row.Kind)];

    [Theory]
    [MemberData(nameof(Selected))]
    public void A_url_cannot_be_turned_to_another_operation(S3OperationKind kind)
    {
        var row = S3OperationTable.All.Single(row => row.Kind == kind);
        var bare = Presign(row, signed: []);
        Refuse(row, bare, Parameters(row));
        Accept(row, Presign(row, Parameters(row)));
    }

    [Fact]
    public void A_url_for_one_configuration_does_not_reach_another()
    {
        var rows = S3OperationTable.All.Where(row => row.Refinements.Any(name => !name.Contains('='))).ToList();
        rows.Count.ShouldBeGreaterThan(10);
        foreach (var row in rows)
        {
            var all = Parameters(row);
            Refuse(row, Presign(row, all[..1]), all[1..]);
        }
    }

    [Fact]
    public void What_only_forms_the_answer_may_be_added()
    {
        var listing = S3OperationTable.All.Single(row => row.Kind == S3OperationKind.ListObjectsV2);
        Accept(listing, Add(Presign(listing, signed: []), [("list-type", "2"), ("prefix", "a"), ("id", "1")]));
    }

    [Theory]
    [InlineData("/bucket/", "/bucket", null, true)]
    [InlineData("/bucket", "/bucket", null, true)]
    [InlineData("/bucket/", "/bucket/", null, true)]
    [InlineData("/bucket/", "/bucket/key", null, false)]
    [InlineData("/bucket/key/", "/bucket/key", null, false)]
    [InlineData("/bucket/key/", "/key", "bucket", false)]
    [InlineData("/bucket/", "/", "bucket", true)]
    public void A_bucket_is_signed_with_a_slash_or_without(
        string signed, string sent, string? virtualHostBucket, bool isAccepted)
    {
        var request = new OldUrlSigner(AuthWorld.AccessKey, AuthWorld.Secret, Expiry).Presign("GET", signed);
        request = request with { Target = sent + request.Target[signed.Length..] };
        if (isAccepted)
        {
            _world.Verifier.Authenticate(request, virtualHostBucket).ShouldNotBeNull();
            return;
        }

        Should.Throw<S3Exception>(() => _world.Verifier.Authenticate(request, virtualHostBucket))
            .Error.Code.ShouldBe("SignatureDoesNotMatch");
    }

    [Fact]
    public void A_life_has_a_bound_only_if_the_operator_sets_one()
    {
        var request = new OldUrlSigner(AuthWorld.AccessKey, AuthWorld.Secret, Expiry).Presign("GET", "/bucket/key");
        var options = new SignatureOptions { OldUrlLifeMax = TimeSpan.FromDays(366) };
        var bounded = new SignatureVerifier(_world, _world.Clock, AuthWorld.Region, options);
        _world.Clock.AdjustTime(DateTimeOffset.FromUnixTimeSeconds(Expiry).AddDays(-366));
        bounded.Authenticate(request).ShouldNotBeNull();
        _world.Clock.AdjustTime(DateTimeOffset.FromUnixTimeSeconds(Expiry).AddDays(-367));
        Should.Throw<S3Exception>(() => bounded.Authenticate(request)).Message.ShouldBe(
            "A URL signed with version 2 must expire within 31622400 seconds from now");
        _world.Clock.AdjustTime(DateTimeOffset.FromUnixTimeSeconds(Expiry).AddYears(-20));
        _world.Verifier.Authenticate(request).ShouldNotBeNull();
    }

    [Fact]
    public void Version_2_can_be_switched_off()
    {
        var options = new SignatureOptions { OldUrlLifeMax = TimeSpan.Zero };
        var verifier = new SignatureVerifier(_world, _world.Clock, AuthWorld.Region, options);
        var request = new OldUrlSigner(AuthWorld.AccessKey, AuthWorld.Secret, Expiry).Presign("GET", "/bucket/key");
        Should.Throw<S3Exception>(() => verifier.Authenticate(request))
            .Error.Code.ShouldBe("InvalidRequest");
    }

    private static (string Name, string Value)[] Parameters(S3Operation row) =>
    [
        (row.Selector!, ""),
        .. row.Refinements.Select(name => name.Split('=')).Select(pair => (pair[0], pair.Length > 1 ? pair[1] : "1")),
    ];

    private static S3Request Presign(S3Operation row, (string Name, string Value)[] signed)
    {
        var path = row.Level switch { S3Level.Service => "/", S3Level.Bucket => "/bucket", _ => "/bucket/key" };
        (string, string)[] headers = row.Header is null ? [] : [(row.Header, "x")];
        var signer = new OldUrlSigner(AuthWorld.AccessKey, AuthWorld.Secret, Expiry)
        {
            AlsoSigned = [.. signed.Select(parameter => parameter.Name)],
        };
        return signer.Presign(row.Method, path, signed, headers);
    }

    private static S3Request Add(S3Request request, (string Name, string Value)[] parameters) => request with
    {
        Target = request.Target + string.Concat(parameters.Select(p => $"&{p.Name}={p.Value}")),
    };

    private void Accept(S3Operation row, S3Request request) =>
        _world.Verifier.Authenticate(request).ShouldNotBeNull(row.Name);

    /// <summary>And what was added makes it this operation, or its successor on the same route.</summary>
    private void Refuse(S3Operation row, S3Request request, (string Name, string Value)[] added)
    {
        var turned = Add(request, added);
        var resolved = S3OperationTable.Resolve(turned, S3Target.Parse(turned, []));
        (resolved.Selector, resolved.Method).ShouldBe((row.Selector, row.Method));
        _world.Refuse(turned, "SignatureDoesNotMatch", 403);
    }
}
