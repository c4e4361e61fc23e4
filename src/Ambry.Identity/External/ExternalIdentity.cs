using System.Buffers.Text;
using System.Collections.ObjectModel;
using System.Security.Cryptography;
using System.Text;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;
using Ambry.Identity.Sts;

namespace Ambry.Identity.External;

/// <summary>
/// The facts that an OIDC provider or a directory states about a user. Immutable; the public properties are the stored
/// format.
/// </summary>
internal sealed record ExternalIdentity
{
    /// <summary>The provider and the issuer of the directory's users.</summary>
    public const string Ldap = "ldap";

    public const string OpenId = "openid";

    /// <summary>The <see cref="ExternalProvider.Id"/>.</summary>
    public required string Provider { get; init; }

    public required string Issuer { get; init; }

    /// <summary>The claim "sub", or a normalized DN.</summary>
    public required string Subject { get; init; }

    /// <summary>The name that people know. It need not be unique, and may change.</summary>
    public required string Login { get; init; }

    /// <summary>The normalized DNs of the directory's groups, whose mappings add up.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>The values of the policy claim, also those that name no policy yet.</summary>
    public IReadOnlyList<string> PolicyNames { get; init; } = [];

    /// <summary>Further condition keys, without "jwt:" or "ldap:".</summary>
    public IReadOnlyDictionary<string, string[]> Claims { get; init; } = ReadOnlyDictionary<string, string[]>.Empty;

    /// <summary>The lasting ids of the directory's entry. Only a fresh statement has them.</summary>
    internal IReadOnlyList<string> EntryIds { get; init; } = [];

    /// <summary>Why a fresh statement cannot confirm that the directory's account is enabled.</summary>
    internal string? Doubt { get; init; }

    /// <summary>Whether the token of a fresh statement had the policy claim.</summary>
    internal ClaimState PolicyClaim { get; init; }

    internal bool IsLdap => Provider == Ldap;

    /// <summary>The name of the user's entity.</summary>
    internal string Key => KeyOf(Provider, Issuer, IsLdap ? Subject.ToUpperInvariant() : Subject);

    /// <summary>PROVIDER#LOGIN, as logs and lists show the user.</summary>
    internal string FullName => Qualify(
        string.Concat(Login.Take(128).Select(c => char.IsControl(c) || char.IsWhiteSpace(c) || c == '"' ? '_' : c)));

    /// <summary>Every PROVIDER#NAME by which an operator can name the user, first that of its subject.</summary>
    internal IEnumerable<string> Names => new[] { Subject, Email, Login }.OfType<string>().Select(Qualify)
        .Append(FullName).SelectMany(WebPersons.SpellingsOf).Distinct();

    internal string? Email => Claims.GetValueOrDefault("email")?.FirstOrDefault();

    /// <summary>MinIO's name of the user, which scripts and the keys of objects may contain.</summary>
    internal string MinioName => IsLdap
        ? Subject
        : Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes($"{OpenId}:{Subject}:{Issuer}")));

    public static ExternalIdentity OfLdap(string dn, string login, IEnumerable<string> groups) => new()
    {
        Provider = Ldap,
        Issuer = Ldap,
        Subject = dn,
        Login = login,
        Groups = [.. groups.Distinct().Order(StringComparer.Ordinal)],
    };

    /// <summary>A valid name of an entity for any texts.</summary>
    public static string KeyOf(params string[] parts) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(parts.Select(part => $"{part.Length}:{part}")))), 0, 16);

    public bool HasSpelling(string name) => name == Subject || name == Email || name == Login;

    private string Qualify(string name) => $"{OidcProvider.NameOf(Issuer)}#{name}";
}
