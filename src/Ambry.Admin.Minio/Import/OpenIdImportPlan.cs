using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Oidc;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Plans the people of OIDC providers who own keys in an export. Each key has the claims of the sign-in that made it.
/// Nobody else needs an import, because a sign-in brings its policies. Not thread safe.
/// </summary>
/// <param name="arrived">The source's policies that arrive, by name.</param>
internal sealed class OpenIdImportPlan(
    MinioExport source, AccountChanges changes, IamServices iam, IReadOnlyDictionary<string, string> arrived)
{
    /// <summary>MinIO adds these claims to the provider's.</summary>
    private static readonly string[] OfMinio = ["accessKey", "parent", "roleArn", "sa-policy", "sessionPolicy"];

    /// <summary>The time of an imported statement, so that any sign-in replaces it.</summary>
    private static readonly DateTimeOffset Imported = DateTimeOffset.UnixEpoch;

    private readonly ILookup<string?, MinioExport.ServiceKey> _keys =
        source.ServiceAccounts.Values.ToLookup(key => key.Parent);

    private IEnumerable<OpenIdProvider> Providers => iam.Keys.Iam.Root.Providers.OfType<OpenIdProvider>();

    /// <summary>Whether a name is MinIO's hash of a person, who can sign in here too.</summary>
    public bool Covers(string name) => Providers.Any() && source.StsUserMappings.ContainsKey(name)
        && Base64Url.IsValid(name, out int bytes) && bytes == SHA256.HashSizeInBytes;

    /// <summary>Returns the person who owns a key, which may not be planned yet; null for another owner.</summary>
    public ExternalUser? FindParent(MinioExport.ServiceKey key)
    {
        if (ProviderOf(key) is not { } provider || Identify(key, provider)?.MinioName != key.Parent)
        {
            return null;
        }

        var newest = _keys[key.Parent].Where(one => ProviderOf(one) == provider)
            .MaxBy(one => long.TryParse(TextsOf(one, "iat").FirstOrDefault(), out long at) ? at : 0)!;
        if (Identify(newest, provider) is not { } identity)
        {
            return null;
        }

        // MinIO keeps the policies of the last sign-in, and falls back to the key's claim.
        string[] policies = source.PoliciesOf(provider.RolePolicies is []
            ? source.StsUserMappings.GetValueOrDefault(key.Parent!) ?? new(string.Join(',', identity.PolicyNames))
            : new(string.Join(',', provider.RolePolicies)));
        if (Array.Find(policies, name => !arrived.ContainsKey(name)) is { } lost)
        {
            throw MinioErrors.Invalid($"The policy {AccountChanges.Quote(lost)} of its owner is not imported.");
        }

        if ((key.Groups ?? []).Any(group => source.GroupMappings.ContainsKey(group ?? "")))
        {
            throw MinioErrors.Invalid("Its owner has policies through a group, and here only through a claim.");
        }

        return Follow(identity with
        {
            Issuer = provider.Issuer ?? identity.Issuer,
            PolicyNames = provider.RolePolicies is [] ? [.. policies.Order(StringComparer.Ordinal)] : [],
        });
    }

    private static string[] TextsOf(MinioExport.ServiceKey key, string claim) =>
        WebClaims.TextsOf(key.Claims?.GetValueOrDefault(claim) ?? default);

    private static ExternalIdentity? Identify(MinioExport.ServiceKey key, OpenIdProvider provider)
    {
        if ((TextsOf(key, "sub"), TextsOf(key, "iss")) is not ([{ Length: > 0 } subject], [var issuer]))
        {
            return null;
        }

        JsonElement claims = JsonSerializer.SerializeToElement(key.Claims!
            .Where(pair => !OfMinio.Any(own => pair.Key == own || pair.Key == $"{own}-extracted")).ToDictionary());
        return ConfiguredIssuer.ToIdentity(provider, issuer, subject, WebClaims.Flatten(claims, provider.ClientId));
    }

    /// <summary>A provider that gives its policies in the other way would change the key's rights.</summary>
    private OpenIdProvider? ProviderOf(MinioExport.ServiceKey key) => Providers.FirstOrDefault(
        one => TextsOf(key, "roleArn") is [{ Length: > 0 } role]
            ? one.RolePolicies is not [] && one.HasRole(role)
            : one.RolePolicies is [] && TextsOf(key, "aud").Concat(TextsOf(key, "azp")).Contains(one.ClientId));

    /// <summary>A person follows the source until a sign-in here states something else.</summary>
    private ExternalUser Follow(ExternalIdentity identity)
    {
        if (changes.Edit.Account.Find<ExternalUser>(identity.Key) is not { } known)
        {
            return ExternalUsers.Create(identity, iam.Time.GetUtcNow()) with { StatedAt = Imported };
        }

        if (known.StatedAt == Imported && known with { Identity = identity } is var next
            && !IamCodec.AreEqual(known, next))
        {
            changes.Entities.Add((known, changes.Edit.Put(next with { Revision = known.Revision + 1 })));
        }

        return known;
    }
}
