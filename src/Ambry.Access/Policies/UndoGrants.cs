using System.Text.Json;

namespace Ambry.Access.Policies;

/// <summary>
/// Finds the rights of <see cref="UndoActions"/> that a change of a bucket policy gives. The order, ids, spelling and
/// grouping of statements do not count, because tools rewrite them. Pure.
/// </summary>
public static class UndoGrants
{
    /// <summary>Whether a document may spell an action, without parsing it. JSON can escape any letter.</summary>
    public static bool MayBeIn(string json) => json.Contains(UndoActions.Prefix, StringComparison.OrdinalIgnoreCase)
        || json.Contains(@"\u", StringComparison.Ordinal);

    public static bool AreIn(Policy policy) => ReadSpelt(policy, "Allow").Count > 0;

    /// <summary>
    /// Returns the action and key prefix of each new Allow, and of each Deny that is gone. Such a Deny may cover the
    /// action without spelling it.
    /// </summary>
    /// <param name="before">Like <paramref name="after"/>, null for none.</param>
    public static IEnumerable<(string Action, string Prefix, bool IsSpelt)> FindNew(
        Policy? before, Policy? after, string bucket)
    {
        string arn = Arns.S3Prefix + bucket;
        return Except(ReadSpelt(after, "Allow"), ReadSpelt(before, "Allow"), arn)
            .Concat(Except(ReadSpelt(before, "Deny"), ReadSpelt(after, "Deny"), arn))
            .Select(rule => Describe(rule, isSpelt: true))
            .Concat(Except(ReadAll(before, "Deny", UndoActions.All), ReadAll(after, "Deny", UndoActions.All), arn)
                .Select(rule => Describe(rule, isSpelt: false)))
            .Distinct();

        (string, string, bool) Describe(Rule rule, bool isSpelt) => (rule.Action, PrefixOf(rule, arn), isSpelt);
    }

    /// <summary>The start that all keys of a rule share.</summary>
    internal static string PrefixOf(Rule rule, string arn) =>
        rule.Resource.StartsWith($"{arn}/", StringComparison.Ordinal)
            ? rule.Resource[(arn.Length + 1)..].Split(['*', '?', '$'], 2)[0]
            : "";

    /// <summary>Returns the rules that the others do not cover.</summary>
    internal static IEnumerable<Rule> Except(List<Rule> rules, List<Rule> others, string arn)
    {
        var byScope = others.ToLookup(other => (other.Action, other.Resource, other.Limits), other => other.Principals);
        return rules.Where(rule =>
        {
            string[] wider = [rule.Resource, arn, $"{arn}*", $"{arn}/*"];
            var named = wider.SelectMany(resource => byScope[(rule.Action, resource, rule.Limits)]).Distinct().ToList();
            return !rule.Principals.All(name => named.Exists(set => set.Contains(name) || set.Contains("*")));
        });
    }

    private static List<Rule> ReadSpelt(Policy? policy, string effect) => Read(
        policy is not null && MayBeIn(policy.Text) ? policy : null,
        effect,
        statement => UndoActions.All.Where(
            action => Texts(statement, "Action").Any(pattern => UndoActions.Names(pattern, action))));

    internal static List<Rule> ReadAll(Policy? policy, string effect, string[] actions) => Read(
        policy,
        effect,
        statement => actions.Where(action => Texts(statement, "NotAction").ToList() is [_, ..] excepted
            ? !Matches(excepted, action)
            : Matches(Texts(statement, "Action"), action)));

    private static bool Matches(IEnumerable<string> patterns, string action) =>
        patterns.Any(pattern => new Wildcard(pattern.ToLowerInvariant()).Matches(action.ToLowerInvariant()));

    private static List<Rule> Read(Policy? policy, string effect, Func<JsonElement, IEnumerable<string>> actionsOf)
    {
        if (policy is not { Text.Length: > 0 })
        {
            return [];
        }

        var root = JsonElement.Parse(policy.Text);
        return
        [
            .. from statement in NamedPrefixes.ValuesOf(root, "Statement")
               where Texts(statement, "Effect").Contains(effect)
               let principals = PrincipalsOf(statement, effect == "Allow" ? policy : null)
               let limits = LimitsOf(statement, root)
               from action in actionsOf(statement)
               from resource in Texts(statement, "Resource").Select(Arns.Normalize).DefaultIfEmpty("")
               select new Rule(action, resource, limits, principals),
        ];
    }

    /// <param name="bound">Ties names to ids: a new user with an old name is another principal.</param>
    private static HashSet<string> PrincipalsOf(JsonElement statement, Policy? bound) =>
    [
        .. NamedPrefixes.ValuesOf(statement, "Principal")
            .SelectMany(one => one.ValueKind == JsonValueKind.Object ? Texts(one, name: null) : [$"{one}"])
            .Select(Arns.Normalize).Select(name => name + bound?.FindBoundId(name)).DefaultIfEmpty("*"),
    ];

    /// <summary>The other elements that narrow a statement, in a form that is equal if they are.</summary>
    private static string LimitsOf(JsonElement statement, JsonElement root)
    {
        var tests =
            from block in NamedPrefixes.ValuesOf(statement, "Condition")
            from test in block.EnumerateObject()
            from key in test.Value.EnumerateObject()
            select $"{test.Name} {Join([key.Name])} {Join(PolicyJson.Scalars(key.Value, key.Name))}";
        var excepted = NamedPrefixes.ValuesOf(statement, "NotPrincipal")
            .SelectMany(one => one.ValueKind == JsonValueKind.Object ? Texts(one, name: null) : [$"{one}"]);

        // The version decides whether variables are replaced.
        var version = $"{statement}".AsSpan().ContainsAny('$', '\\') ? Texts(root, "Version") : [];
        return $"{Join(tests)} {Join(excepted)} {Join(Texts(statement, "NotResource"))} {Join(version)}";

        static string Join(IEnumerable<string> texts) =>
            string.Concat(texts.Distinct().Order(StringComparer.Ordinal).Select(text => $"{text.Length}:{text}"));
    }

    private static IEnumerable<string> Texts(JsonElement parent, string? name) =>
        NamedPrefixes.ValuesOf(parent, name).Select(value => $"{value}");

    /// <param name="Resource">Empty for NotResource.</param>
    internal sealed record Rule(string Action, string Resource, string Limits, HashSet<string> Principals);
}
