using Ambry.Access;

namespace Ambry.S3.Auth;

/// <summary>
/// Who sent a request, proven by its signature, and what the body's check needs; nobody when there was none. Immutable.
/// </summary>
public sealed class S3Authentication
{
    private static readonly HashSet<string> NoHeaders = [];

    private readonly SignedRequest? _signed;

    internal S3Authentication(S3Credential credential, SignedRequest signed, PayloadKind payloadKind, byte[] signingKey)
    {
        Credential = credential;
        PayloadKind = payloadKind;
        PayloadHash = signed.PayloadHash;
        IsPresigned = signed.IsPresigned;
        SigningKey = signingKey;
        _signed = signed;
    }

    /// <summary>
    /// For a URL signed with version 2, which covers every x-amz header by rule, and so what they say about the body;
    /// and for a form, whose policy covers its fields.
    /// </summary>
    /// <param name="credential">Null for who proved nothing.</param>
    internal S3Authentication(
        S3Credential? credential, PayloadKind payloadKind, string payloadHash, bool isPresigned)
    {
        Credential = credential;
        PayloadKind = payloadKind;
        PayloadHash = payloadHash;
        IsPresigned = isPresigned;
        SigningKey = [];
    }

    /// <summary>What was proven to be had; null when there was no proof.</summary>
    public S3Credential? Credential { get; }

    public Principal Principal => Credential?.Principal ?? Principal.Anonymous;

    public PayloadKind PayloadKind { get; }

    /// <summary>
    /// The value of <c>x-amz-content-sha256</c> as it was signed: the body's hash for <see
    /// cref="PayloadKind.SignedHash"/>.
    /// </summary>
    public string PayloadHash { get; }

    /// <summary>Whether the signature came in the URL.</summary>
    public bool IsPresigned { get; }

    /// <summary>The headers that the signature covers; compares without case.</summary>
    public IReadOnlySet<string> SignedHeaders => _signed?.Names ?? NoHeaders;

    /// <summary>The key of the day, for the chunks' signatures.</summary>
    internal byte[] SigningKey { get; }

    /// <summary>The head's signature, with which the chain of chunk signatures begins.</summary>
    internal string SeedSignature => _signed?.Signature ?? "";

    /// <summary>The request time as in the string to sign.</summary>
    internal string Timestamp => _signed?.Timestamp ?? "";

    /// <summary>The credential scope, date/region/s3/aws4_request.</summary>
    internal string Scope => _signed?.Scope.ToString() ?? "";

    public override string ToString() =>
        $"{Credential?.AccessKey ?? "anonymous"} {PayloadKind}{(IsPresigned ? " presigned" : "")}";
}
