using System.Text.Json;
using System.Text.RegularExpressions;

namespace Ambry.Access.Policies;

/// <param name="Bucket">Null if the policy names no single bucket.</param>
public readonly record struct NamedPrefix(string? Bucket, string Prefix);

/// <summary>
/// Finds the buckets and key prefixes that a policy mentions, with a caller's values for its variables. They are
/// places worth asking about, and imply no right. Pure.
/// </summary>
public static partial class NamedPrefixes
{
    private const string ArnStart = "arn:aws:s3:::";

    /// <summary>Of a bucket policy, only the statements that name the caller count: the others may be secret.</summary>
    public static IReadOnlyList<NamedPrefix> Find(Policy policy, Principal who)
    {
        var reader = new Utf8JsonReader(System.Text.Encoding.UTF8.GetBytes(policy.Text));
        var statements = ValuesOf(JsonElement.ParseValue(ref reader), "Statement")
            .Where((_, position) => policy.Kind != PolicyKind.Resource || policy.GrantsByName(position, who)).ToList();
        var ofConditions =
            from statement in statements
            from condition in ValuesOf(statement, "Condition")
            from test in ValuesOf(condition, name: null)
            from prefix in ValuesOf(test, "s3:prefix")
            select new NamedPrefix(null, LiteralStart(Expand(prefix, who)));
        var resources = statements.SelectMany(statement => ValuesOf(statement, "Resource"));
        return [.. resources.Select(arn => OfResource(Expand(arn, who))).Union(ofConditions)];
    }

    /// <summary>A member holds one value or a list. A null name stands for all members.</summary>
    internal static IEnumerable<JsonElement> ValuesOf(JsonElement parent, string? name) =>
        parent.ValueKind != JsonValueKind.Object ? [] : parent.EnumerateObject()
            .Where(member => name is null || name.Equals(member.Name, StringComparison.OrdinalIgnoreCase))
            .Select(member => member.Value)
            .SelectMany(value => value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().ToArray() : [value]);

    /// <summary>A variable without a value or a default becomes a star.</summary>
    internal static string Expand(JsonElement text, Principal who) => Variable().Replace(
        $"{text}",
        match => ValueOf(match.Groups[1].Value, who) ?? (match.Value.Split('\'') is [_, var given, _] ? given : "*"));

    private static NamedPrefix OfResource(string arn)
    {
        var parts = (arn.StartsWith(ArnStart, StringComparison.Ordinal) ? arn[ArnStart.Length..] : "*").Split('/', 2);
        return new NamedPrefix(
            LiteralStart(parts[0]) == parts[0] ? parts[0] : null, LiteralStart(parts.ElementAtOrDefault(1) ?? ""));
    }

    private static string LiteralStart(string pattern) => pattern.Split(['*', '?'], 2)[0];

    private static string? ValueOf(string variable, Principal who) =>
        new Evaluation(who, "s3:ListBucket", arn: default, context: null) { Budget = new MatchBudget() }
            .Find(new ConditionKey(variable.Trim())) is { Count: 1 } value
            ? value[0]
            : null;

    [GeneratedRegex(@"\$\{([^},]*)[^}]*\}", RegexOptions.NonBacktracking)]
    private static partial Regex Variable();
}
