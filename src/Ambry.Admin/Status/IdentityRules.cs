using Ambry.Admin.Api;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;
using Ambry.Identity.Secrets;

namespace Ambry.Admin.Status;

/// <summary>What the stored identities leave open. Stateless.</summary>
internal static class IdentityRules
{
    public static IEnumerable<StatusFinding> Check(IamDirectory? directory) =>
        FindOpenRoles(directory).Concat(FindMissingPolicies(directory?.FindAccount(directory.Root.Id)));

    private static IEnumerable<StatusFinding> FindMissingPolicies(IamAccount? root) =>
        from provider in root?.Owner.Providers.OfType<OpenIdProvider>() ?? []
        from name in provider.RolePolicies
        where root!.FindPolicy(name) is null
        select Findings.Attention(
            "rolePolicy",
            $"The OIDC client {provider.ClientId} admits nobody, because its role policy {name} does not exist",
            "Create the policy, or correct the provider's settings.",
            "findings.md#keys-and-access");

    /// <summary>IAM refuses such a role, but an earlier release or the access file may have stored one.</summary>
    private static IEnumerable<StatusFinding> FindOpenRoles(IamDirectory? directory) =>
        from account in directory?.Accounts ?? []
        from role in account.List<IamRole>()
        let provider = PublicProviders.FindOpen(account, role)
        where provider is not null && account.Find<OidcProvider>(provider) is not null
        group account.ArnOf(role) by provider into roles
        select Findings.Attention(
            "openRole",
            $"Every customer of {roles.Key} can assume the {Findings.Name("role", roles)}",
            $"Add a condition on {roles.Key}:sub to the trust policy.",
            "findings.md#keys-and-access");

    /// <summary>Returns a note if secrets are stored in plain text, and otherwise none.</summary>
    public static async ValueTask<string[]> FindPlainSecretsAsync(ProcessView view, CancellationToken token) =>
        view.Node is { Seal.IsAlone: false, Local.Set: null, Iam: { } iam }
        && await SealingRecord.FindAsync(iam.Settings, token) is null
            ? ["Secrets are stored in plain text, also in backups. Set keyRing and run `ambryctl credential seal`."]
            : [];
}
