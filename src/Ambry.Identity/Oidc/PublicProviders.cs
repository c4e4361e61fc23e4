using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Oidc;

/// <summary>
/// The providers that give every customer a token for any audience. A trust policy is tried with the token of a
/// stranger, so any claim may be the one that restricts it. Pure.
/// </summary>
internal static class PublicProviders
{
    private const string Stranger = "q7stranger7q";

    /// <summary>Each with a subject of its form; {0} stands for the names that the customer owns.</summary>
    private static readonly (string Name, string Subject)[] All =
    [
        ("token.actions.githubusercontent.com", "repo:{0}/{0}:ref:refs/heads/main"),
        ("gitlab.com", "project_path:{0}/{0}:ref_type:branch:ref:main"),
        ("app.terraform.io", "organization:{0}:project:{0}:workspace:{0}:run_phase:apply"),
        ("agent.buildkite.com", "organization:{0}:pipeline:{0}:ref:refs/heads/main:commit:0:step:{0}"),
    ];

    /// <summary>Returns a provider all of whose customers the role admits; null if there is none.</summary>
    public static string? FindOpen(IamAccount account, IamRole role) => All
        .Where(provider => role.Trust.Text.Contains(provider.Name, StringComparison.Ordinal))
        .FirstOrDefault(provider => Admits(account, role, new Token(provider.Name, provider.Subject)))
        .Name;

    private static bool Admits(IamAccount account, IamRole role, Token token)
    {
        var who = new Principal(PrincipalKind.WebIdentity, "", Stranger)
        {
            Arn = $"arn:aws:iam::{account.Owner.Number}:oidc-provider/{token.Provider}",
        };
        var ask = new Ask("sts:AssumeRoleWithWebIdentity", Resource.Store);
        var facts = new Facts(account.Owner.Id) { Policy = role.TrustPolicy, Context = token };
        return AccessRules.Decide(who, ask, facts, AccessState.Empty).Grant is not null;
    }

    private sealed record Token(string Provider, string Subject) : IRequestContext
    {
        public ConditionValue Find(ConditionKey key) => key.Name.Split(':', 2) switch
        {
            [var prefix, _] when prefix != Provider && prefix != "jwt" => default(ConditionValue),
            [_, "sub"] => Subject.Replace("{0}", Stranger, StringComparison.Ordinal),

            // A stranger chooses these, or shares them with everybody.
            [_, "aud" or "oaud" or "iss" or "ref" or "environment"] => ConditionValue.CheckedElsewhere,
            _ => Stranger,
        };
    }
}
