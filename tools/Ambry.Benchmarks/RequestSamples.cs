using System.Text;
using Ambry.S3.Auth;
using Ambry.S3.Requests;
using Ambry.Tests.S3.Auth;

namespace Ambry.Benchmarks;

/// <summary>Signed requests as the common SDKs send them, and a verifier that knows their key.</summary>
internal sealed class RequestSamples : ICredentialStore
{
    public const string AccessKey = "AKIABENCHMARKS";
    public const string Secret = "benchmarks/secret";
    public const string Region = "us-east-1";

    private static readonly DateTimeOffset Time = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly S3Credential _credential = new(AccessKey, Encoding.UTF8.GetBytes(Secret), "owner", "Owner");

    public RequestSamples()
    {
        Verifier = new SignatureVerifier(this, new StandingClock(), Region);
    }

    public SignatureVerifier Verifier { get; }

    public RequestSigner Signer { get; } = new(AccessKey, Secret, Region, Time) { Host = "127.0.0.1:9000" };

    /// <summary>Parses the target and verifies it, as the gateway does. Nothing is awaited.</summary>
    public ValueTask<S3Authentication> ProveAsync(S3Request request) =>
        Verifier.AuthenticateAsync(request, S3Target.Parse(request, []).Query, null, CancellationToken.None);

    /// <summary>As <see cref="ProveAsync"/>, for a constructor.</summary>
    public S3Authentication Prove(S3Request request) => ProveAsync(request).AsTask().GetAwaiter().GetResult();

    public ValueTask<S3Credential?> FindAsync(string accessKey, string? sessionToken, CancellationToken token) =>
        ValueTask.FromResult(Find(accessKey));

    public S3Credential? Find(string accessKey) => accessKey == AccessKey ? _credential : null;

    public S3Owner? FindOwner(string id) => null;

    public S3Request Get() => Signer.SignHeader(
        "GET",
        "/bucket/photos/2026/01/image-0001.jpg",
        headers: [("User-Agent", "aws-sdk-go-v2/1.30"), ("Accept-Encoding", "identity"), ("amz-sdk-request", "1")]);

    public S3Request GetByUrl() => Signer.Presign("GET", "/bucket/photos/2026/01/image-0001.jpg", expires: 3600);

    private sealed class StandingClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => Time;
    }
}
