using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;

namespace Ambry.Identity.Sts;

/// <summary>Gives a session the present rights of its role or parent. Pure.</summary>
internal static class SessionPrincipals
{
    /// <summary>An account needs no policy, but its federated user is an ordinary identity and does.</summary>
    private static readonly NamedPolicy OfAccount = new("the account's own rights", Policy.AllowAll);

    /// <summary>Returns null if the session's role no longer exists.</summary>
    /// <param name="account">The account of the role, or else of the parent.</param>
    /// <param name="parent">The owner of the parent key; null if a web identity started the chain.</param>
    public static Principal? Create(Session session, IamAccount account, Principal? parent)
    {
        // A share link is decided exactly like a URL that its maker's key has signed.
        if (session.Kind == SessionKind.Caller && ShareLinks.IsLink(session))
        {
            return parent is null ? null : parent with
            {
                ExpiresAt = parent.ExpiresAt < session.ExpiresAt ? parent.ExpiresAt : session.ExpiresAt,
                ParentKey = session.ParentKey,
            };
        }

        Principal? who = session.Kind switch
        {
            SessionKind.Role => OfRole(session, account),
            SessionKind.Federation when parent is not null => OfFederatedUser(session, parent),
            SessionKind.Caller => parent,
            SessionKind.External => OfExternalUser(session, account),
            _ => null,
        };
        return who is null ? null : who with
        {
            IssuedAt = session.IssuedAt,
            ExpiresAt = session.ExpiresAt,
            SessionPolicies = PoliciesOf(session, account),
            Tags = TagsOf(session, who),
            Keys = KeysOf(session, who),
            ParentKey = session.ParentKey,
            StartedBy = parent is not null ? CallerId.Of(parent) : new(account.Owner.Number, WebIdentityOf(session)),
        };
    }

    public static string FederatedArn(Principal parent, string name) =>
        $"arn:aws:sts::{parent.AccountNumber}:federated-user/{name}";

    /// <summary>The later sessions of a chain have no claims, and count as one caller for each provider.</summary>
    private static string WebIdentityOf(Session session) =>
        session.ExternalId ?? $"{session.ProviderId} {session.Claims?.GetValueOrDefault("sub")?.FirstOrDefault()}";

    private static Principal? OfExternalUser(Session session, IamAccount account) =>
        account.FindById<ExternalUser>(session.ExternalId!) is not { } user ? null
        : session.Claims is not { } claims ? account.PrincipalOf(user)
        : account.PrincipalOf(user) with { Keys = ExternalRights.KeysOf(user.Identity with { Claims = claims }) };

    private static Principal? OfRole(Session session, IamAccount account) =>
        account.FindById<IamRole>(session.RoleId!) is { } role
            ? account.PrincipalOf(role) with
            {
                Name = $"{role.Name}/{session.Name}",
                Arn = $"arn:aws:sts::{account.Owner.Number}:assumed-role/{role.Name}/{session.Name}",
                UniqueId = $"{role.Id}:{session.Name}",
            }
            : null;

    private static Principal OfFederatedUser(Session session, Principal parent) => parent with
    {
        Kind = PrincipalKind.FederatedUser,
        Name = session.Name!,
        Arn = FederatedArn(parent, session.Name!),
        UniqueId = $"{parent.AccountNumber}:{session.Name}",
        IssuerArn = parent.Arn,
        IssuerId = parent.UniqueId,
        Policies = parent.Kind == PrincipalKind.Account ? [OfAccount, .. parent.Policies] : parent.Policies,
    };

    /// <summary>A policy that is gone or unreadable may have held a Deny, so it denies everything.</summary>
    private static List<NamedPolicy>? PoliciesOf(Session session, IamAccount account)
    {
        var policies = (session.PolicyIds ?? []).Select(id => IamPrincipals.FindManaged(account, id)).ToList();
        if (session.Policy is { } text)
        {
            var document = new PolicyDocument(text, isMinio: session.Kind == SessionKind.External);
            policies.Add(new NamedPolicy("inline", document.Compile(PolicyKind.Session)));
        }

        return policies.Count == 0 ? null : policies;
    }

    /// <summary>A session tag replaces the role's or user's tag with the same key in any case.</summary>
    private static Dictionary<string, string> TagsOf(Session session, Principal who)
    {
        var tags = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach ((string key, string value) in session.Tags is null ? who.Tags : session.Tags.Concat(who.Tags))
        {
            tags.TryAdd(key, value);
        }

        return tags;
    }

    private static ConditionValues KeysOf(Session session, Principal who)
    {
        ConditionValues keys = session is { Claims: { } claims, ProviderArn: { } arn }
            ? ConditionValues.Empty.WithClaims(IamArn.TryParse(arn)!.Name, claims).With("aws:FederatedProvider", arn)
            : who.External is null ? ConditionValues.Empty : who.Keys;
        return keys
            .With("aws:MultiFactorAuthPresent", "false")
            .With("aws:SourceIdentity", session.SourceIdentity is { } source ? [source] : []);
    }
}
