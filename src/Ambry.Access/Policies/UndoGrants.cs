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

    public static bool AreIn(Policy policy) => Read(policy, "Allow").Count > 0;

    /// <summary>Returns the action and key prefix of each new Allow, and of each Deny that is gone.</summary>
    /// <param name="before">Like <paramref name="after"/>, null for none.</param>
    public static IEnumerable<(string Action, string Prefix)> FindNew(Policy? before, Policy? after, string bucket)
    {
        string arn = Arns.S3Prefix + bucket;
        return Except(Read(after, "Allow"), Read(before, "Allow"), arn)
            .Concat(Except(Read(before, "Deny"), Read(after, "Deny"), arn))
            .Select(rule => (rule.Action, rule.Resource.StartsWith($"{arn}/", StringComparison.Ordinal)
                ? rule.Resource[(arn.Length + 1)..].Split(['*', '?', '$'], 2)[0]
                : ""))
            .Distinct();
    }

    private static IEnumerable<Rule> Except(List<Rule> rules, List<Rule> others, string arn)
    {
        var byScope = others.ToLookup(other => (other.Action, other.Resource, other.Limits), other => other.Principals);
        return rules.Where(rule =>
        {
            string[] wider = [rule.Resource, arn, $"{arn}*", $"{arn}/*"];
            var named = wider.SelectMany(resource => byScope[(rule.Action, resource, rule.Limits)]).Distinct().ToList();
            return !rule.Principals.All(name => named.Exists(set => set.Contains(name) || set.Contains("*")));
        });
    }

    private static List<Rule> Read(Policy? policy, string effect)
    {
        if (policy is null || !MayBeIn(policy.Text))
        {
            return [];
        }

        var root = JsonElement.Parse(policy.Text);
        return
        [
            .. from statement in NamedPrefixes.ValuesOf(root, "Statement")
               where Texts(statement, "Effect").Contains(effect)
               let patterns = Texts(statement, "Action").ToList()
               let principals = PrincipalsOf(statement, effect == "Allow" ? policy : null)
               let limits = LimitsOf(statement, root)
               from action in UndoActions.All
               where patterns.Exists(pattern => UndoActions.Names(pattern, action))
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
    private sealed record Rule(string Action, string Resource, string Limits, HashSet<string> Principals);
}
