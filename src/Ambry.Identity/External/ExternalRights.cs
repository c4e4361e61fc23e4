using Ambry.Access;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;

namespace Ambry.Identity.External;

/// <summary>Gives external users the policies that apply now. Pure.</summary>
internal static class ExternalRights
{
    /// <summary>Null if this process's configuration lacks the provider.</summary>
    public static ExternalProvider? ProviderOf(this IamAccount account, ExternalIdentity identity)
    {
        IReadOnlyList<ExternalProvider> providers = account.Owner.Providers;
        for (int i = 0; i < providers.Count; i++)
        {
            if (providers[i].Id == identity.Provider)
            {
                return providers[i];
            }
        }

        return null;
    }

    /// <summary>When a service account expires, by its own date or because its user has stayed away.</summary>
    public static DateTimeOffset? ExpiryOf(this IamAccount account, IamIdentity? owner, ServiceAccount? key) =>
        owner is ExternalUser user && user.SignedInAt + account.ProviderOf(user.Identity)?.KeyLife is { } end
        && !(key?.ExpiresAt < end)
            ? end
            : key?.ExpiresAt;

    public static PolicyMapping? FindMapping(this IamAccount account, string dn, bool isGroup) =>
        account.Find<PolicyMapping>(PolicyMapping.NameOf(dn, isGroup));

    /// <summary>
    /// A claim cannot name AWS's built-in policies: companies have groups such as "AdministratorAccess" for AWS itself.
    /// </summary>
    public static IEnumerable<string> PolicyIdsOf(this IamAccount account, ExternalIdentity identity)
    {
        IEnumerable<string?> ids = account.ProviderOf(identity) switch
        {
            null => [],
            { Id: ExternalIdentity.Ldap } => identity.Groups.Select(group => account.FindMapping(group, isGroup: true))
                .Prepend(account.FindMapping(identity.Subject, isGroup: false))
                .SelectMany(mapping => mapping?.AttachedPolicyIds ?? []),
            { RolePolicies: [] } => identity.PolicyNames.Select(account.FindPolicy)
                .Where(policy => policy is not { IsBuiltIn: true, Document.IsMinio: false })
                .Select(policy => policy?.Id),

            // A missing one may be the one with the Deny.
            { RolePolicies: var names } when names.Any(name => account.FindPolicy(name) is null) => [],
            { RolePolicies: var names } => names.Select(name => account.FindPolicy(name)?.Id),
        };
        return ids.OfType<string>().Distinct();
    }

    /// <summary>Completes the principal of the user's entity.</summary>
    public static Principal Describe(Principal entity, IamAccount account, ExternalIdentity identity)
    {
        string userName = identity.IsLdap ? identity.Login : identity.MinioName;
        return entity with
        {
            Name = identity.FullName,
            External = new ExternalName(
                identity.IsLdap ? ExternalIdentity.Ldap : ExternalIdentity.OpenId,
                identity.Login,
                account.Find<IamUser>(userName.Split('/')[0]) is null ? userName : identity.FullName),
            Policies = [.. account.PolicyIdsOf(identity).Select(id => IamPrincipals.FindManaged(account, id))],
            Keys = KeysOf(identity),
        };
    }

    public static ConditionValues KeysOf(ExternalIdentity identity) => !identity.IsLdap
        ? ConditionValues.Empty.WithClaims(OidcProvider.NameOf(identity.Issuer), identity.Claims)
        : identity.Claims.Aggregate(ConditionValues.Empty, (keys, one) => keys.With($"ldap:{one.Key}", one.Value))
            .With("ldap:user", identity.Subject)
            .With("ldap:username", identity.Login)
            .With("ldap:groups", [.. identity.Groups]);
}
