using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>
/// Decides the two rights of bucket replication that no right to a bucket includes. Neither a bucket policy nor a
/// session policy can add them, because their users could write those. Pure.
/// </summary>
public static class ReplicationAccess
{
    public const string PassRole = "iam:PassRole";
    public const string SetBucketTarget = "admin:SetBucketTarget";

    private static readonly OperatorAction PutTarget = new("ambry:PutTarget", OperatorRight.Operate);

    public static string RoleOf(Principal who, string target) => $"arn:aws:iam::{who.AccountNumber}:role/{target}";

    /// <summary>Whether the caller may make the server write with a target's keys.</summary>
    /// <param name="facts">The bucket's owner and the request's keys, without a policy.</param>
    public static bool MayUseTarget(Principal who, string target, Facts facts, AccessState state)
    {
        if (!who.IsOfAccount || (who.Account != facts.Owner && who.Account != state.RootAccount))
        {
            return false;
        }

        var (role, own) = (Resource.OfArn(RoleOf(who, target)), facts with { Owner = who.Account });
        var byIam = AccessRules.Decide(who, new Ask(PassRole, role), own, state);
        var ofMinio = who with { Policies = [.. who.Policies.Where(named => named.Policy.IsMinio)] };
        return !byIam.IsExplicitDeny
            && !AccessRules.Decide(who, new Ask(SetBucketTarget, role), own, state).IsExplicitDeny
            && (byIam.Grant is not null
                || AccessRules.Decide(ofMinio, new Ask(SetBucketTarget, role), own, state).Grant is not null
                || OperatorRules.Allows(who, PutTarget, facts.Context ?? ConditionValues.Empty, state));
    }

    /// <summary>
    /// Whether the caller was chosen to write replicas: it may use every target, or its own policies name the action.
    /// </summary>
    /// <inheritdoc cref="MayUseTarget" path="/param"/>
    public static bool IsReplicator(Principal who, Ask ask, Facts facts, AccessState state)
    {
        if (MayUseTarget(who, "*", facts, state))
        {
            return true;
        }

        bool isOfAdministrator = MayUseTarget(who with { SessionPolicies = null }, "*", facts, state);
        var narrowed = who with
        {
            Policies = isOfAdministrator ? who.Policies : Narrow(who.Policies),
            SessionPolicies = who.SessionPolicies is { } session ? Narrow(session) : null,
        };
        return AccessRules.Decide(narrowed, ask, facts, state).Grant is not null;
    }

    private static NamedPolicy[] Narrow(IEnumerable<NamedPolicy> policies) =>
        [.. policies.Select(named => named with { Policy = named.Policy.ForReplicas() })];
}
