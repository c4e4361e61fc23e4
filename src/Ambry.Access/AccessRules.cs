using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>
/// Makes every authorization decision. Accounts, their identities and anonymous callers follow AWS's rules for policies
/// and ACLs. The root account also has full access to the resources of all other accounts. Operators get the actions of
/// their right and no access to stored data. Services have full access to the blobs of the handle API. Pure and
/// stateless.
/// </summary>
public static class AccessRules
{
    /// <param name="trace">Receives the result of every statement that was evaluated.</param>
    /// <param name="isTraceBrief">Whether the trace receives only the statements that apply.</param>
    public static Decision Decide(
        Principal who,
        in Ask ask,
        in Facts facts,
        AccessState state,
        List<StatementResult>? trace = null,
        bool isTraceBrief = false)
    {
        ArgumentNullException.ThrowIfNull(who);
        ArgumentNullException.ThrowIfNull(state);
        return Find(who, ask, facts, state) is { } reason
            ? new Decision(reason == AccessReason.None ? null : new Grant(ask), reason)
            : PolicyRules.Decide(
                who,
                ask,
                IsRoot(who, state) ? facts with { ObjectAcl = null } : facts,
                trace,
                isTraceBrief,
                state.RootAccount);
    }

    /// <summary>Decides an admin operation. Asked by its name alone, an action requires the highest right.</summary>
    public static Decision DecideOperation(Principal who, OperatorAction action)
    {
        AccessReason reason = FindForOperator(who, action.Right);
        var ask = new Ask(action.Name, Resource.Store);
        return new Decision(reason == AccessReason.None ? null : new Grant(ask), reason);
    }

    /// <summary>Whether the principal is the store's root, which no ACL keeps from an object.</summary>
    public static bool IsRoot(Principal who, AccessState state) =>
        who.IsUnlimitedAccount && who.Account == state.RootAccount;

    /// <summary>Returns null if policies and ACLs must be evaluated.</summary>
    private static AccessReason? Find(Principal who, in Ask ask, in Facts facts, AccessState state) =>
        ask.Action.StartsWith(OperatorAction.Prefix, StringComparison.Ordinal)
            ? FindForOperator(who, OperatorRight.Operate)
        : ask.Action.StartsWith(HandleActions.Prefix, StringComparison.Ordinal) ? FindForHandle(who.Kind, ask.Action)
        : PolicyRules.NeedsTrust(ask.Action, facts)
            ? (who.IsOfAccount || who.Kind == PrincipalKind.WebIdentity ? null : AccessReason.None)
        : who.IsUnlimitedAccount ? FindForAccount(who.Account, facts, state)
        : who.IsOfAccount || who.Kind is PrincipalKind.Anonymous or PrincipalKind.LogDelivery ? null
        : AccessReason.None;

    private static AccessReason FindForOperator(Principal who, OperatorRight needed) =>
        needed == OperatorRight.None ? AccessReason.Public
        : who.Kind == PrincipalKind.Operator && who.Right >= needed ? AccessReason.Operator
        : AccessReason.None;

    private static AccessReason FindForHandle(PrincipalKind kind, string action) =>
        HandleActions.IsPublic(action) ? AccessReason.Public
        : kind == PrincipalKind.Service ? AccessReason.Service
        : kind == PrincipalKind.SignedUrl && HandleActions.IsSignable(action) ? AccessReason.SignedUrl
        : AccessReason.None;

    /// <summary>The root account is bound by the policies of its own buckets, and by no other account's.</summary>
    private static AccessReason? FindForAccount(string account, in Facts facts, AccessState state) =>
        account == state.RootAccount && (facts.Policy is null || facts.Owner != account) ? AccessReason.Root
        : facts.Policy is not null || facts.ObjectAcl is not null ? null
        : facts.Owner is null ? AccessReason.Unowned
        : facts.Owner == account ? AccessReason.Owner
        : null;
}
