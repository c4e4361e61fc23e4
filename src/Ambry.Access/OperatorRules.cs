namespace Ambry.Access;

/// <summary>
/// Decides whether an identity may act as an operator in the console. Only the root account and its users and roles
/// can, the latter by statements that name "ambry:" actions: "*" means the account, and these reach beyond it. A
/// service account and an expiring key of the root cannot, because they could create keys that outlive them. Pure.
/// </summary>
public static class OperatorRules
{
    public static bool Allows(Principal who, OperatorAction action, IRequestContext context, AccessState state) =>
        who.Account == state.RootAccount
        && !who.IsServiceAccount
        && (who.Kind is PrincipalKind.User or PrincipalKind.RoleSession
            ? IsAllowedByPolicy(who, action, context)
            : who is { IsUnlimitedAccount: true, ExpiresAt: null });

    private static bool IsAllowedByPolicy(Principal who, OperatorAction action, IRequestContext context)
    {
        var (ask, facts) = (new Ask(action.Name, Resource.Store), new Facts(who.Account) { Context = context });
        var policies = who.Policies.Select(one => one with { Policy = one.Policy.ForOperatorActions() });
        who = who with { Policies = [.. policies] };
        return PolicyRules.Decide(who, ask, facts, trace: null, isTraceBrief: false).Grant is not null;
    }
}
