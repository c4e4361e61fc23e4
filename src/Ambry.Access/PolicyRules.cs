using Ambry.Access.Acls;
using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>AWS's order of evaluation: explicit denies, the public access block, then the Allows. Pure.</summary>
internal static class PolicyRules
{
    /// <summary>Enough for the ARN of any object.</summary>
    private const int StackLengthMax = 1200;

    private static readonly PolicyResult Unlimited = new(IsDenied: false, PrincipalMatch.Direct);
    private static readonly ConditionKey Provider = new("aws:FederatedProvider");

    public static Decision Decide(
        Principal who,
        in Ask ask,
        in Facts facts,
        List<StatementResult>? trace,
        bool isTraceBrief,
        string? rootAccount = null)
    {
        var length = ask.Resource.ArnLengthMax;
        var buffer = length <= StackLengthMax ? stackalloc char[length] : new char[length];
        var (keys, written) = (ScopeOf(ask, facts), ask.Resource.WriteArn(buffer).Length);
        if (keys != KeyScope.None && ask.Resource.Key.IsEmpty)
        {
            buffer[written++] = '/';
        }

        var evaluation = new Evaluation(who, ask.Action, buffer[..written], facts.Context)
        {
            Keys = keys,
            Budget = facts.Budget ?? new MatchBudget(),
            Trace = trace,
            IsTraceBrief = isTraceBrief,
            HasForeignClaims = who.Kind == PrincipalKind.RoleSession && who.Account != facts.Owner
                && who.Account != rootAccount && who.Keys.Find(Provider).Count > 0,
        };
        var decision = Decide(evaluation, ask, facts);
        if (!ReadsAddress(who, facts) || facts.Context?.Forwarding is not { } forwarding)
        {
            return decision;
        }

        // Some callers pass over a missing Allow, so it must not hide a Deny for another address.
        for (var i = 0; i < forwarding.Addresses.Count && !decision.IsExplicitDeny; i++)
        {
            var (address, bindsAll) = (forwarding.Addresses[i], forwarding.BindsAllPolicies);
            var other = Decide(evaluation with { ForwardedAddress = address, BindsAllPolicies = bindsAll }, ask, facts);
            if (other.IsExplicitDeny || evaluation.Budget.IsExceeded || (decision.Grant, other.Grant) is ({ }, null))
            {
                decision = other;
            }
        }

        return decision;
    }

    private static KeyScope ScopeOf(in Ask ask, in Facts facts) =>
        !UndoActions.HasPrefix(ask.Action) || ask.Resource.Bucket is null ? KeyScope.None
        : facts.IsForPrefix ? KeyScope.Every
        : ask.Resource.Key.IsEmpty ? KeyScope.Some
        : KeyScope.One;

    private static bool ReadsAddress(Principal who, in Facts facts) =>
        facts.Policy is { ReadsAddress: true } || who.Boundary is { Policy.ReadsAddress: true }
        || ReadsAddress(who.Policies) || ReadsAddress(who.SessionPolicies);

    private static bool ReadsAddress(IReadOnlyList<NamedPolicy>? policies)
    {
        var reads = false;
        for (var i = 0; !reads && i < policies?.Count; i++)
        {
            reads = policies[i].Policy.ReadsAddress;
        }

        return reads;
    }

    private static Decision Decide(in Evaluation evaluation, in Ask ask, in Facts facts)
    {
        var who = evaluation.Who;

        // A bucket policy cannot lock the owner out of repairing it.
        var isRepair = who.Kind == PrincipalKind.Account && who.Account == facts.Owner
            && evaluation.Action is "s3:getbucketpolicy" or "s3:putbucketpolicy" or "s3:deletebucketpolicy";
        var (subject, ofResource) = (who, isRepair ? null : facts.Policy);
        if (facts.Batch is { } batch && !evaluation.Budget.IsExceeded && !evaluation.HasForeignClaims)
        {
            (subject, ofResource) = batch.Narrow(evaluation, ofResource);
        }

        var results = evaluation.Budget.IsExceeded ? default : Evaluate(evaluation, subject, ofResource);
        if (evaluation.Budget.IsExceeded)
        {
            return new(null, AccessReason.None, Denial.BudgetExceeded);
        }

        var (reason, denial) = Combine(who, evaluation.Action, facts, results);
        return denial == Denial.None ? new(new Grant(ask), reason) : new(null, AccessReason.None, denial);
    }

    /// <summary>Whether only a trust policy can allow the action, even for an account's root.</summary>
    public static bool NeedsTrust(string action, in Facts facts) =>
        facts.Policy?.Kind == PolicyKind.Trust
        || action.StartsWith("sts:AssumeRole", StringComparison.OrdinalIgnoreCase);

    private static Results Evaluate(in Evaluation evaluation, Principal who, Policy? ofResource)
    {
        var identity = Evaluate(evaluation, who.Policies, "identity-based policy");
        return new Results(
            who.Kind == PrincipalKind.Account || !who.IsOfAccount ? identity.Add(Unlimited) : identity,
            ofResource?.Evaluate(evaluation, "resource-based policy", "") ?? default,
            who.Boundary?.Policy.Evaluate(evaluation, "permissions boundary", who.Boundary.Name) ?? Unlimited,
            who.SessionPolicies is { } session ? Evaluate(evaluation, session, "session policy")
            : who.Kind == PrincipalKind.FederatedUser ? default
            : Unlimited);
    }

    private static PolicyResult Evaluate(in Evaluation evaluation, IReadOnlyList<NamedPolicy> policies, string source)
    {
        var result = default(PolicyResult);
        for (var i = 0; i < policies.Count; i++)
        {
            result = result.Add(policies[i].Policy.Evaluate(evaluation, source, policies[i].Name));
        }

        return result;
    }

    private static (AccessReason, Denial) Combine(Principal who, string action, in Facts facts, Results results)
    {
        if (results.ExplicitDeny != Denial.None)
        {
            return (default, results.ExplicitDeny);
        }

        if (facts.Block.HasFlag(PublicAccessBlock.RestrictPublicBuckets) && facts.Policy is { IsPublic: true }
            && !IsWithin(who, facts.Owner) && who.Kind != PrincipalKind.LogDelivery)
        {
            return (default, Denial.RestrictPublicBuckets);
        }

        if (UndoActions.HasPrefix(action) && !IsWithin(who, facts.Owner))
        {
            return (default, Denial.NotInResourcePolicy);
        }

        if (NeedsTrust(action, facts) && !results.Resource.IsAllowed)
        {
            return (default, Denial.NotInTrustPolicy);
        }

        // Such a session has its caller's identity, so a policy or an ACL that names the caller would lift its limit.
        var isOwnSession = who is { Kind: PrincipalKind.User or PrincipalKind.Account, IssuedAt: not null };
        if ((isOwnSession || who.IsServiceAccount) && !results.Session.IsAllowed)
        {
            return (default, Denial.NotInSessionPolicy);
        }

        // A bucket policy can deny access to another account's object, but cannot allow it.
        var owner = AclRules.OwnerFor(action, facts);
        var byPolicy = owner == facts.Owner ? results.Resource.Allowed : PrincipalMatch.None;

        // An upload records no generation, so an account with a reused id may not be the one that began it.
        if (byPolicy == PrincipalMatch.None && facts.Initiator == who.CanonicalId && who.AccountGeneration == 0
            && action is "s3:abortmultipartupload" or "s3:listmultipartuploadparts")
        {
            byPolicy = PrincipalMatch.Account;
        }

        var byAcl = AclRules.Match(who, action, facts, facts.Block.HasFlag(PublicAccessBlock.IgnorePublicAcls));
        var (match, reason) = byAcl > byPolicy ? (byAcl, AccessReason.Acl) : (byPolicy, AccessReason.ResourcePolicy);
        if (IsWithin(who, owner))
        {
            return results.MissingAllow == Denial.None
                ? (who.Kind == PrincipalKind.Account ? AccessReason.Owner : AccessReason.IdentityPolicy, Denial.None)
                : match == PrincipalMatch.Direct ? (reason, Denial.None)
                : (reason, match == PrincipalMatch.Indirect ? results.Limit : results.MissingAllow);
        }

        var denial = match != PrincipalMatch.None ? results.MissingAllow
            : AclRules.Match(who, action, facts, ignoresPublic: false) != PrincipalMatch.None ? Denial.IgnorePublicAcls
            : owner == facts.Owner ? Denial.NotInResourcePolicy
            : results.MissingAllow != Denial.None ? results.MissingAllow
            : Denial.NotInObjectAcl;
        return (reason, denial);
    }

    private static bool IsWithin(Principal who, string? owner) =>
        who.IsOfAccount && (owner is null || owner == who.Account);

    private readonly record struct Results(
        PolicyResult Identity, PolicyResult Resource, PolicyResult Boundary, PolicyResult Session)
    {
        public Denial ExplicitDeny =>
            Identity.IsDenied ? Denial.ByIdentityPolicy
            : Resource.IsDenied ? Denial.ByResourcePolicy
            : Boundary.IsDenied ? Denial.ByBoundary
            : Session.IsDenied ? Denial.BySessionPolicy
            : Denial.None;

        /// <summary>The first of the caller's own policies that does not allow the request.</summary>
        public Denial MissingAllow => Identity.IsAllowed ? Limit : Denial.NotInIdentityPolicy;

        public Denial Limit =>
            !Boundary.IsAllowed ? Denial.NotInBoundary : !Session.IsAllowed ? Denial.NotInSessionPolicy : Denial.None;
    }
}
