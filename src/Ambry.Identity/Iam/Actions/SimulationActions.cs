using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>
/// Decides imagined requests within the caller's account. As at AWS, a bucket's policy takes part only if the request
/// includes it.
/// </summary>
internal static class SimulationActions
{
    private const int ListLengthMax = 100;
    private const int PoliciesMax = 10;
    private const int ResourceLengthMax = 2048;
    private const int ContextLengthMax = 4096;

    public static void Register(IamActionTable table)
    {
        table.Add("SimulatePrincipalPolicy", call => Simulate(call, FindSource(call)));
        table.Add("SimulateCustomPolicy", call =>
        {
            call.Authorize("*");
            var caller = new Principal(PrincipalKind.User, call.Account.Owner.Id, "simulated-user")
            {
                AccountNumber = call.Account.Owner.Number,
                Arn = call.Parameters["CallerArn"],
            };
            return Simulate(call, caller);
        });
    }

    private static Principal FindSource(IamCall call)
    {
        string arn = call.Arn("PolicySourceArn");
        if (call.Account.FindByArn<IamIdentity>(arn) is not { } identity)
        {
            call.Authorize(arn);
            throw IamErrors.NoSuchEntity($"The entity {IamErrors.Quote(arn)} cannot be found.");
        }

        call.Authorize(identity);
        Principal principal = call.Account.PrincipalOf(identity);
        return principal with
        {
            Arn = call.Parameters["CallerArn"] ?? principal.Arn,
            Policies = identity is IamUser { IsDisabled: true }
                ? [new NamedPolicy("the user is disabled", Policy.DenyAll)]
                : principal.Policies,
        };
    }

    private static QueryResult Simulate(IamCall call, Principal source)
    {
        Principal who = source with
        {
            Policies = [.. source.Policies, .. ReadPolicies(call, "PolicyInputList", PoliciesMax)],
            Boundary = ReadPolicies(call, "PermissionsBoundaryPolicyInputList", 1).FirstOrDefault() ?? source.Boundary,
        };
        var facts = new Facts(who.Account)
        {
            Context = ReadContext(call),
            Budget = new MatchBudget(),
            Policy = call.Parameters.Optional("ResourcePolicy", 1, Policy.TextLengthMax) is { } text
                ? Compile(text, PolicyKind.Resource)
                : null,
        };
        string[] resources = [.. call.Parameters.List("ResourceArns", ListLengthMax).DefaultIfEmpty("*")];
        IReadOnlyList<string> actions = call.Parameters.List("ActionNames", ListLengthMax);
        if (actions.Count == 0 || actions.Concat(resources).Any(name => name.Length is 0 or > ResourceLengthMax))
        {
            throw IamErrors.Validation(
                $"Name at least one action. Actions and resources have 1 to {ResourceLengthMax} characters.");
        }

        IEnumerable<Question> all = actions.SelectMany(
            (action, i) => resources.Select((resource, j) => new Question($"{i:D3}{j:D3}", action, resource)));
        return DecidePage(call, who, facts, all);
    }

    /// <summary>
    /// The page ends where its questions have used up the budget. A question that does so alone is denied, as its
    /// request would be.
    /// </summary>
    private static QueryResult DecidePage(IamCall call, Principal who, Facts facts, IEnumerable<Question> all)
    {
        var result = new QueryResult();
        List<QueryResult> decided = [];
        List<Question> page = Paging.Take(
            call, result, from => Paging.Sort(all, one => one.Key, from), one => one.Key, ListLengthMax, one =>
            {
                decided.Add(Decide(who, one.Action, one.Resource, facts));
                return decided.Count == 1 || !facts.Budget!.IsExceeded;
            });
        result.Add("EvaluationResults", decided[..page.Count]);
        return result;
    }

    private static ConditionValues ReadContext(IamCall call)
    {
        ConditionValues keys = ConditionValues.Empty;
        int length = 0;
        foreach (QueryParameters entry in call.Parameters.Members("ContextEntries", ListLengthMax))
        {
            string[] values = [.. entry.List("ContextKeyValues", ListLengthMax)];
            length += values.Sum(value => value.Length);
            keys = length <= ContextLengthMax
                ? keys.With(entry.Required("ContextKeyName", 1, 256), values)
                : throw IamErrors.InvalidInput($"The context values have at most {ContextLengthMax} characters.");
        }

        return keys;
    }

    private static QueryResult Decide(Principal who, string action, string resource, Facts facts)
    {
        List<StatementResult> trace = [];
        Decision decision = AccessRules.Decide(
            who, new Ask(action, Resource.OfArn(resource)), facts, AccessState.Empty, trace, isTraceBrief: true);
        bool isAllowed = decision.Grant is not null;
        IEnumerable<QueryResult> matched = trace
            .Where(statement => statement.Applies && statement.IsDeny != isAllowed)
            .Select(statement => statement.PolicyName.Length > 0 ? statement.PolicyName : "ResourcePolicy")
            .Select(name => new QueryResult { { "SourcePolicyId", name } });
        return new QueryResult
        {
            { "EvalActionName", action },
            { "EvalResourceName", resource },
            { "EvalDecision", isAllowed ? "allowed" : decision.IsExplicitDeny ? "explicitDeny" : "implicitDeny" },
            { "MatchedStatements", matched },
        };
    }

    private static IEnumerable<NamedPolicy> ReadPolicies(IamCall call, string list, int countMax) =>
        call.Parameters.List(list, countMax, lengthMin: 1)
            .Select((text, index) => new NamedPolicy($"{list}.{index + 1}", Compile(text, PolicyKind.Identity)));

    /// <summary>The size limit bounds the work of one request.</summary>
    private static Policy Compile(string text, PolicyKind kind) =>
        Policy.SizeOf(text) > EntityKind.Role.InlineSizeMax
            ? throw IamErrors.InvalidInput($"A policy has at most {EntityKind.Role.InlineSizeMax} characters.")
            : Policy.TryParse(text, kind, out Policy? policy, out string? error) ? policy
            : throw IamErrors.InvalidInput(error);

    private sealed record Question(string Key, string Action, string Resource);
}
