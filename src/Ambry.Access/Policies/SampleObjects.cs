using System.Text.Json;

namespace Ambry.Access.Policies;

/// <param name="Keys">The condition keys of its tags and its version id.</param>
public readonly record struct SampleObject(string Key, ConditionValues Keys);

/// <summary>
/// Makes up the objects that stand for all below a prefix: some that no pattern singles out, and one for each resource
/// and condition by which a policy can except objects. A pattern matches its own text, so that text serves as the key
/// or the tag. Not thread safe.
/// </summary>
public sealed class SampleObjects(Principal who, Policy? ofBucket, MatchBudget budget)
{
    private const int PatternSteps = 25;

    private (string Pattern, ConditionValues Keys)[] Exceptions => field ??=
    [
        .. who.Policies.Concat(who.SessionPolicies ?? []).Append(who.Boundary).Select(named => named?.Policy)
            .Append(ofBucket).OfType<Policy>().SelectMany(ExceptionsOf)
            .TakeWhile(one => budget.TrySpend(PatternSteps * (PatternSteps + one.Pattern.Length))),
    ];

    /// <summary>Once the budget is used up, the next sample is the last, and its decision is a denial.</summary>
    public IEnumerable<SampleObject> Below(string bucket, string prefix)
    {
        string start = $"{bucket}/{prefix}";
        yield return new($"{prefix}*", ConditionValues.Empty);
        foreach (var (pattern, keys) in Exceptions.TakeWhile(_ => budget.TrySpend(PatternSteps + start.Length)))
        {
            if (FindRest(pattern, start) is { } rest && prefix + rest is not "" and var key)
            {
                yield return new(key, keys);
            }
        }

        // The first sample also matches an Allow that ends in a question mark or a literal star.
        yield return new($"{prefix}any/key", ConditionValues.Empty);
    }

    /// <summary>Returns the part of a pattern that remains after a text; null if no continuation matches.</summary>
    private static string? FindRest(string pattern, string start)
    {
        int at = 0;
        while (at < Math.Min(pattern.Length, start.Length) && pattern[at] != '*'
            && (pattern[at] == '?' || pattern[at] == start[at]))
        {
            at++;
        }

        return at == start.Length || pattern.AsSpan(at).StartsWith('*') ? pattern[at..] : null;
    }

    private static bool IsOfObject(string key) =>
        new ConditionKey(key).Name is "s3:existingobjecttag/" or "s3:versionid";

    private IEnumerable<(string Pattern, ConditionValues Keys)> ExceptionsOf(Policy policy) =>
        from statement in NamedPrefixes.ValuesOf(JsonElement.Parse(policy.Text), "Statement")
        let isDeny = NamedPrefixes.ValuesOf(statement, "Effect").Any(effect => $"{effect}" != "Allow")
        let named = NamedPrefixes.ValuesOf(statement, "Resource")
        let excepted = NamedPrefixes.ValuesOf(statement, "NotResource")
        from keys in KeysOf(statement, isDeny)
        from arn in (isDeny || keys != ConditionValues.Empty ? named.Concat(excepted) : excepted)
            .Select(resource => NamedPrefixes.Expand(resource, who)).Concat(excepted.Any() ? ["*"] : [])
        select (arn.Split(':', ArnPattern.FieldCount)[^1], keys);

    /// <summary>No attributes, and those that meet all conditions of a Deny, or fail one of an Allow.</summary>
    private IEnumerable<ConditionValues> KeysOf(JsonElement statement, bool isDeny)
    {
        ConditionValues all = ConditionValues.Empty;
        var tests =
            from block in NamedPrefixes.ValuesOf(statement, "Condition")
            where block.ValueKind == JsonValueKind.Object
            from test in block.EnumerateObject()
            from key in test.Value.EnumerateObject()
            where IsOfObject(key.Name)
            from value in NamedPrefixes.ValuesOf(test.Value, key.Name).Take(1)
            select (test.Name, key.Name, NamedPrefixes.Expand(value, who));
        yield return all;
        foreach (var (test, key, value) in tests)
        {
            bool isListed = isDeny != test.Contains("Not", StringComparison.Ordinal);
            bool isAbsent = isDeny && test == "Null" && value.Equals("true", StringComparison.OrdinalIgnoreCase);
            all = isAbsent || (!isListed && all.Find(new(key)).Count > 0)
                ? all
                : all.With(key, isListed ? value : "\u0001");
        }

        if (all != ConditionValues.Empty)
        {
            yield return all;
        }
    }
}
