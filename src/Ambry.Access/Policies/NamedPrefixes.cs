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

    public static IEnumerable<NamedPrefix> Find(Policy policy, Principal who)
    {
        var found = new List<NamedPrefix>();
        var reader = new Utf8JsonReader(System.Text.Encoding.UTF8.GetBytes(policy.Text));
        var property = "";
        while (reader.Read() && (reader.CurrentDepth > 0 || reader.TokenType == JsonTokenType.StartObject))
        {
            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                property = reader.GetString()!.ToLowerInvariant();
            }
            else if (reader.TokenType == JsonTokenType.String && property is "resource" or "s3:prefix")
            {
                var text = Variable().Replace(reader.GetString()!, match => ValueOf(match.Groups[1].Value, who));
                found.Add(property == "resource" ? OfResource(text) : new NamedPrefix(null, LiteralStart(text)));
            }
        }

        return found.Distinct();
    }

    private static NamedPrefix OfResource(string arn)
    {
        var parts = (arn.StartsWith(ArnStart, StringComparison.Ordinal) ? arn[ArnStart.Length..] : "*").Split('/', 2);
        return new NamedPrefix(
            LiteralStart(parts[0]) == parts[0] ? parts[0] : null, LiteralStart(parts.ElementAtOrDefault(1) ?? ""));
    }

    private static string LiteralStart(string pattern) => pattern.Split(['*', '?'], 2)[0];

    private static string ValueOf(string variable, Principal who) =>
        new Evaluation(who, "s3:ListBucket", arn: default, context: null) { Budget = new MatchBudget() }
            .Find(new ConditionKey(variable.Trim())) is { Count: 1 } value
            ? value[0]
            : "*";

    [GeneratedRegex(@"\$\{([^},]*)[^}]*\}", RegexOptions.NonBacktracking)]
    private static partial Regex Variable();
}
