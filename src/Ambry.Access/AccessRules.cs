namespace Ambry.Access;

/// <summary>
/// Makes every authorization decision. An account has full access to its own buckets and none to others; it may also
/// create buckets and list its own. The root account has full access to all buckets. Operators get the actions of their
/// right and no access to stored data. Services have full access to the blobs of the handle API. Anonymous callers may
/// only check health. Pure and stateless.
/// </summary>
public static class AccessRules
{
    public static Decision Decide(Principal who, in Ask ask, in Facts facts, AccessState state)
    {
        ArgumentNullException.ThrowIfNull(who);
        ArgumentNullException.ThrowIfNull(state);
        var reason = Find(who, ask, facts, state);
        return new Decision(reason == AccessReason.None ? null : new Grant(ask), reason);
    }

    private static AccessReason Find(Principal who, in Ask ask, in Facts facts, AccessState state) =>
        ask.Action.StartsWith(OperatorActions.Prefix, StringComparison.Ordinal) ? FindForOperator(who, ask.Action)
        : ask.Action.StartsWith(HandleActions.Prefix, StringComparison.Ordinal) ? FindForHandle(who.Kind, ask.Action)
        : who.Kind == PrincipalKind.User ? FindForUser(who.Account, facts, state)
        : AccessReason.None;

    private static AccessReason FindForOperator(Principal who, string action)
    {
        var needed = OperatorActions.RightFor(action);
        return needed == OperatorRight.None ? AccessReason.Public
            : who.Kind == PrincipalKind.Operator && who.Right >= needed ? AccessReason.Operator
            : AccessReason.None;
    }

    private static AccessReason FindForHandle(PrincipalKind kind, string action) =>
        HandleActions.IsPublic(action) ? AccessReason.Public
        : kind == PrincipalKind.Service ? AccessReason.Service
        : kind == PrincipalKind.SignedUrl && HandleActions.IsSignable(action) ? AccessReason.SignedUrl
        : AccessReason.None;

    private static AccessReason FindForUser(string account, in Facts facts, AccessState state) =>
        account == state.RootAccount ? AccessReason.Root
        : facts.BucketOwner is null ? AccessReason.Unowned
        : facts.BucketOwner == account ? AccessReason.Owner
        : AccessReason.None;
}
