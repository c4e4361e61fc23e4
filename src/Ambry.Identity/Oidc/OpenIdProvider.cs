using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Ambry.Identity.External;

namespace Ambry.Identity.Oidc;

/// <summary>
/// An OIDC provider of the configuration, whose users get policies without an IAM role. Immutable; the secret is never
/// printed.
/// </summary>
/// <param name="ConfigUrl">The discovery document.</param>
internal sealed record OpenIdProvider(string Name, Uri ConfigUrl, string ClientId)
    : ExternalProvider($"{ExternalIdentity.OpenId}:{ClientId}")
{
    public const string DefaultName = "_";
    public const string DefaultClaim = "policy";

    public string? ClientSecret { get; init; }

    /// <summary>The issuer of the users, if the discovery document names another. Tokens may name either.</summary>
    public string? Issuer { get; init; }

    /// <summary>The claim that names policies.</summary>
    public string Claim { get; init; } = DefaultClaim;

    public bool ReadsUserInfo { get; init; }

    /// <summary>Empty for all that the provider offers.</summary>
    public IReadOnlyList<string> Scopes { get; init; } = [];

    public string? DisplayName { get; init; }

    public string? RedirectUri { get; init; }

    /// <summary>Whether the redirect URI has the browser's host, whatever the console's URL is.</summary>
    public bool HasDynamicRedirect { get; init; }

    /// <summary>Whether MinIO's variables define it, so that the provider knows MinIO's redirect URI.</summary>
    public bool IsMinio { get; init; }

    /// <summary>The end of the role's ARN, as MinIO derives it.</summary>
    public string RoleId => Base64Url.EncodeToString(
        CryptographicOperations.HashData(HashAlgorithmName.SHA1, Encoding.UTF8.GetBytes(ClientId)));

    public string RoleArn => $"arn:minio:iam:::role/{RoleId}";

    /// <summary>The ARN may have any region, and the provider's name instead of the id.</summary>
    public bool HasRole(string? arn) => arn?.Split(':') is ["arn", "minio", "iam", _, "", var role]
        && (role == $"role/{RoleId}" || role == $"role/{Name}");

    public override string ToString() => $"{nameof(OpenIdProvider)} {Name}";
}
