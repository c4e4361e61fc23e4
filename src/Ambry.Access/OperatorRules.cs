namespace Ambry.Access;

/// <summary>
/// Decides whether an identity may act as an operator in the console. Only the root account and its users and roles
/// can, the latter by policies that allow the operation's action. A service account and an expiring key of the root
/// cannot, because they could create keys that outlive them. Pure.
/// </summary>
public static class OperatorRules
{
    public static bool Allows(Principal who, OperatorAction action, IRequestContext context, AccessState state) =>
        who.Account == state.RootAccount
        && who is { IsServiceAccount: false } and (
            { Kind: PrincipalKind.Account, ExpiresAt: null } or { Kind: PrincipalKind.User or PrincipalKind.RoleSession })
        && (who.IsUnlimitedAccount || IsAllowedByPolicy(who, action, context));

    private static bool IsAllowedByPolicy(Principal who, OperatorAction action, IRequestContext context)
    {
        var (ask, facts) = (new Ask(action.Name, Resource.Store), new Facts(who.Account) { Context = context });
        return PolicyRules.Decide(who, ask, facts, trace: null, isTraceBrief: false).Grant is not null;
    }
}
