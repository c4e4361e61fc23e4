using System.Security.Cryptography;
using Ambry.Access;

namespace Ambry.S3.Auth;

/// <summary>An access key with its secret and principal. Immutable; the secret is never printed.</summary>
public sealed class S3Credential
{
    private readonly byte[] _secret;

    /// <param name="secret">The secret access key in UTF-8; copied.</param>
    /// <param name="ownerId">The canonical user id.</param>
    public S3Credential(string accessKey, ReadOnlySpan<byte> secret, string ownerId, string displayName)
        : this(accessKey, secret, new Principal(PrincipalKind.Account, ownerId, displayName))
    {
    }

    public S3Credential(string accessKey, ReadOnlySpan<byte> secret, Principal principal)
    {
        ArgumentException.ThrowIfNullOrEmpty(accessKey);
        AccessKey = accessKey;
        _secret = secret.ToArray();
        Principal = principal;
    }

    public string AccessKey { get; }

    /// <summary>
    /// The caller in a log line. Users choose the keys of service accounts and of MinIO's users, and could choose
    /// "root", so such a key follows its owner's ARN.
    /// </summary>
    public string LogName =>
        Principal.External is not null ? $"{Principal.Name}({AccessKey})"
        : Principal.IsServiceAccount || (Principal.Kind == PrincipalKind.User && !IsGenerated(AccessKey))
            ? $"{Principal.Arn}({AccessKey})"
            : AccessKey;

    /// <summary>The key's principal; its account is the canonical user id, as in Owner elements.</summary>
    public Principal Principal { get; private init; }

    /// <summary>When a session ends; null for a long-lived key.</summary>
    public DateTimeOffset? ExpiresAt
    {
        get => Principal.ExpiresAt;
        init => Principal = Principal with { ExpiresAt = value };
    }

    /// <summary>
    /// The token that every request with this key must carry; null for a long-lived key, which must carry none.
    /// </summary>
    public string? SessionToken { get; init; }

    /// <summary>The secret in UTF-8. Only signing and sealing read it.</summary>
    internal ReadOnlySpan<byte> Secret => _secret;

    /// <summary>A keyed hash of the secret, which shows whether the secret has changed.</summary>
    public byte[] HashSecret(ReadOnlySpan<byte> key) => HMACSHA256.HashData(key, _secret);

    /// <summary>The same key for another form of its principal.</summary>
    public S3Credential For(Principal principal) => new(AccessKey, _secret, principal) { SessionToken = SessionToken };

    /// <summary>About the bytes on the heap that the key does not share with others of its user or role.</summary>
    public long Measure() => 1024 + (2L * (SessionToken?.Length ?? 0)) + Principal.Measure();

    public override string ToString() => $"{nameof(S3Credential)} {AccessKey}";

    private static bool IsGenerated(string key) => key is ['A', 'K' or 'S', 'I', 'A', ..];
}
