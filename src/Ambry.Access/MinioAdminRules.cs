using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>
/// Decides the calls of MinIO's admin API, which works on the root account. An Allow counts only in a policy that is
/// read as MinIO reads it, so no other policy gains rights; a Deny counts in every policy. Sessions get no access,
/// and an expiring key of the root gets none without a policy, because they could create keys that outlive them.
/// An external user has no other credentials than sessions, so these count like a user's key. Pure.
/// </summary>
public static class MinioAdminRules
{
    private static readonly Resource Server = Resource.OfArn("arn:minio:admin:::server");

    /// <summary>Whether the caller may perform the action on any user, key or bucket.</summary>
    /// <param name="action">Such as "admin:CreateUser".</param>
    public static bool Allows(Principal who, string action, IRequestContext context, AccessState state) =>
        IsEligible(who, state)
        && who is not { Kind: PrincipalKind.Account, ExpiresAt: not null, SessionPolicies: null }
        && Decide(who, action, context, state).Grant is not null
        && Decide(who with { Policies = [.. who.Policies.Where(IsMinio)] }, action, context, state).Grant is not null;

    /// <summary>
    /// Whether the caller may perform the action on its own user and keys, which needs no Allow. A service account
    /// with a policy or an expiry may not: it could lift that limit.
    /// </summary>
    public static bool AllowsOwn(Principal who, string action, IRequestContext context, AccessState state) =>
        IsEligible(who, state)
        && who.SessionPolicies is null
        && (who.ExpiresAt is null || who is { External: not null, IsServiceAccount: false })
        && (who.Kind == PrincipalKind.Account || who.HasMinioPolicy || who is { External: not null, Policies: not [] })
        && Decide(who, action, context, state) is { IsExplicitDeny: false, Denial: not Denial.BudgetExceeded };

    private static bool IsEligible(Principal who, AccessState state) =>
        who is { Kind: PrincipalKind.Account or PrincipalKind.User, IssuedAt: null } or { External: not null }
        && who.Account == state.RootAccount;

    private static bool IsMinio(NamedPolicy named) => named.Policy.IsMinio;

    private static Decision Decide(Principal who, string action, IRequestContext context, AccessState state) =>
        AccessRules.Decide(who, new Ask(action, Server), new Facts(who.Account) { Context = context }, state);
}
