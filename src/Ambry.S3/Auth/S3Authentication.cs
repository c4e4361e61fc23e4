using Ambry.Access;

namespace Ambry.S3.Auth;

/// <summary>
/// The verified sender of a request and the state needed to verify its body. Anonymous for an unsigned request.
/// Immutable.
/// </summary>
public class S3Authentication
{
    private static readonly HashSet<string> NoHeaders = [];

    private readonly SignedRequest? _signed;
    private Principal? _present;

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
    /// For a version 2 URL, whose signature always covers all x-amz headers, including those that describe the body;
    /// and for a form, whose policy covers its fields.
    /// </summary>
    /// <param name="credential">Null for an anonymous request.</param>
    internal S3Authentication(
        S3Credential? credential, PayloadKind payloadKind, string payloadHash, bool isPresigned)
    {
        Credential = credential;
        PayloadKind = payloadKind;
        PayloadHash = payloadHash;
        IsPresigned = isPresigned;
        SigningKey = [];
    }

    /// <summary>The verified credential; null if nothing was signed.</summary>
    public S3Credential? Credential { get; }

    public virtual Principal Principal => _present ?? Credential?.Principal ?? Principal.Anonymous;

    public PayloadKind PayloadKind { get; }

    /// <summary>
    /// The value of <c>x-amz-content-sha256</c> as it was signed: the body's hash for <see
    /// cref="PayloadKind.SignedHash"/>.
    /// </summary>
    public string PayloadHash { get; }

    /// <summary>Whether the signature came in the URL.</summary>
    public bool IsPresigned { get; }

    /// <summary>The time of a version 4 signature in a header or URL; otherwise null.</summary>
    public DateTimeOffset? SignedAt => _signed?.Time;

    /// <summary>The headers that the signature covers; case-insensitive.</summary>
    public IReadOnlySet<string> SignedHeaders => _signed?.Names ?? NoHeaders;

    /// <summary>The derived daily signing key, for chunk signatures.</summary>
    internal byte[] SigningKey { get; }

    /// <summary>The request signature, which seeds the chain of chunk signatures.</summary>
    internal string SeedSignature => _signed?.Signature ?? "";

    /// <summary>The request time as in the string to sign.</summary>
    internal string Timestamp => _signed?.Timestamp ?? "";

    /// <summary>The credential scope, date/region/s3/aws4_request.</summary>
    internal string Scope => _signed?.Scope.ToString() ?? "";

    /// <summary>For a caller that this process has authenticated by other means. Its body is plain.</summary>
    public static S3Authentication Unsigned(Principal principal) => new Known(principal);

    /// <summary>The same signature, with its caller's present policies.</summary>
    public S3Authentication For(Principal principal)
    {
        var copy = (S3Authentication)MemberwiseClone();
        copy._present = principal;
        return copy;
    }

    public override string ToString() =>
        $"{Credential?.AccessKey ?? Principal.Name} {PayloadKind}{(IsPresigned ? " presigned" : "")}";

    private sealed class Known(Principal principal)
        : S3Authentication(credential: null, PayloadKind.Unsigned, "UNSIGNED-PAYLOAD", isPresigned: false)
    {
        public override Principal Principal => principal;
    }
}
