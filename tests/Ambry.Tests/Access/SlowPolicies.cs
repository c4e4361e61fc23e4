using System.Net;
using System.Text.Json.Nodes;
using Ambry.Access;

namespace Ambry.Tests.Access;

/// <summary>A second implementation of policy evaluation, which interprets the JSON for every request.</summary>
internal sealed class SlowPolicies(Principal who, string action, string arn, Dictionary<string, string[]> keys)
{
    // Stand-ins for the wildcards, so that substituted text cannot become one.
    private const char Star = '\u0001';
    private const char One = '\u0002';

    public static bool Like(string pattern, string text, char star = '*', char one = '?')
    {
        var matches = new bool[pattern.Length + 1, text.Length + 1];
        matches[0, 0] = true;
        for (var p = 1; p <= pattern.Length; p++)
        {
            for (var t = 0; t <= text.Length; t++)
            {
                matches[p, t] = pattern[p - 1] == star
                    ? matches[p - 1, t] || (t > 0 && matches[p, t - 1])
                    : t > 0 && matches[p - 1, t - 1] && (pattern[p - 1] == one || pattern[p - 1] == text[t - 1]);
            }
        }

        return matches[pattern.Length, text.Length];
    }

    public bool Allows(string owner, string bucketPolicy)
    {
        var (identity, boundary) = (who.Policies.SingleOrDefault()?.Policy.Text, who.Boundary?.Policy.Text);
        var session = who.SessionPolicies?.Single().Policy.Text;
        if (new[] { identity, boundary, session, bucketPolicy }.Any(text => Applying(text, "Deny").Any()))
        {
            return false;
        }

        var isInLimits = new[] { boundary, session }.All(text => text is null || Applying(text, "Allow").Any());
        var isOwnRight = who.Kind is PrincipalKind.Account or PrincipalKind.Anonymous
            || (Applying(identity, "Allow").Any() && isInLimits);
        var named = Applying(bucketPolicy, "Allow").SelectMany(one => Texts(one["Principal"]!["AWS"]!)).ToList();
        return who.Account != owner
            ? isOwnRight && named.Count > 0
            : isOwnRight || named.Contains(who.Arn!)
                || (isInLimits && (named.Contains("*") || named.Contains(who.IssuerArn!)));
    }

    private static string[] Texts(JsonNode node) =>
        node is JsonArray items ? [.. items.Select(item => $"{item}")] : [$"{node}"];

    private static bool Lists(JsonNode statement, string name, Func<string, bool> matches) =>
        statement[name] is { } plain ? Texts(plain).Any(matches) : !Texts(statement["Not" + name]!).Any(matches);

    private IEnumerable<JsonNode> Applying(string? policy, string effect) =>
        from statement in policy is null ? [] : JsonNode.Parse(policy)!["Statement"]!.AsArray()
        where $"{statement["Effect"]}" == effect && Names(statement)
        where Lists(statement, "Action", name => Like(name.ToUpperInvariant(), action.ToUpperInvariant()))
        where Lists(statement, "Resource", name => Compare("StringLike", name, arn))
        where statement["Condition"]!.AsObject().All(test => test.Value!.AsObject().All(
            key => Holds(test.Key, Texts(key.Value!), keys[key.Key.ToLowerInvariant()])))
        select statement;

    private bool Names(JsonNode statement)
    {
        var own = new[] { who.AccountNumber, who.IssuerArn, who.Kind == PrincipalKind.Account ? null : who.Arn }
            .OfType<string>().ToList();
        if (statement["NotPrincipal"]?["AWS"] is { } exempt)
        {
            return !Texts(exempt).Contains("*")
                && (own.Count == 0 || who.Boundary is not null || own.Except(Texts(exempt)).Any());
        }

        return statement["Principal"]?["AWS"] is not { } names || Texts(names).Intersect([.. own, "*"]).Any();
    }

    private bool Holds(string name, string[] wanted, string[] actual)
    {
        var test = name.Split(':')[^1].Replace("IfExists", "").Replace("Not", "");
        var isNegated = name.Contains("Not");
        return name == "Null" ? wanted.Contains(actual.Length == 0 ? "true" : "false")
            : name.Contains("IfExists") && actual.Length == 0 ? true
            : name.Contains("ForAllValues") ? actual.All(value => IsListed(value) != isNegated)
            : name.Contains("ForAnyValue") ? actual.Any(value => IsListed(value) != isNegated)
            : actual.Any(IsListed) != isNegated;

        bool IsListed(string value) => wanted.Any(one => Compare(test, one, value));
    }

    private bool Compare(string test, string wanted, string actual)
    {
        if (test == "StringLike")
        {
            wanted = wanted.Replace('*', Star).Replace('?', One);
        }

        wanted = wanted.Replace("${aws:username}", who.Kind == PrincipalKind.User ? who.Name : "(no value)");
        return test switch
        {
            "StringEquals" or "Bool" or "BinaryEquals" => wanted == actual,
            "StringEqualsIgnoreCase" => wanted.Equals(actual, StringComparison.OrdinalIgnoreCase),
            "StringLike" => Like(wanted, actual, Star, One),
            "ArnLike" or "ArnEquals" =>
                wanted.Split(':', 6).Zip(actual.Split(':', 6)).All(p => Like(p.First, p.Second)),
            "IpAddress" => IPNetwork.Parse(wanted).Contains(IPAddress.Parse(actual)),

            // The generated numbers and dates sort like their texts.
            _ => test.Contains(string.CompareOrdinal(actual, wanted) switch
            {
                < 0 => "Less",
                0 => "Equals",
                _ => "Greater",
            }),
        };
    }
}
