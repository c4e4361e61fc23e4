using System.Text.Json;

namespace Ambry.Access.Policies;

/// <summary>Checks the grammar of a policy and compiles it.</summary>
internal static class PolicyReader
{
    public static readonly string[] StatementFields =
        ["Sid", "Effect", "Principal", "NotPrincipal", "Action", "NotAction", "Resource", "NotResource", "Condition"];

    /// <param name="bucket">The bucket that every statement must fit; null to skip that check.</param>
    /// <exception cref="MalformedPolicyException">The document is invalid.</exception>
    public static Policy Read(string text, PolicyKind kind, string? bucket)
    {
        if (text.Length > Policy.TextLengthMax)
        {
            throw new MalformedPolicyException($"Policy is longer than {Policy.TextLengthMax} characters");
        }

        text = text.TrimStart('\uFEFF');
        return PolicyJson.Read(text, root => ReadDocument(text, root, kind, bucket));
    }

    private static Policy ReadDocument(string text, JsonElement root, PolicyKind kind, string? bucket)
    {
        var fields = PolicyJson.Fields(root, "Policy", "Version", "Id", "Statement");
        var version = PolicyJson.FindText(fields, "Version");
        if (version is not (null or "2008-10-17" or "2012-10-17"))
        {
            throw new MalformedPolicyException("The policy must contain a valid version string", version);
        }

        if (PolicyJson.FindText(fields, "Id") is not null && !NamesPrincipals(kind))
        {
            throw new MalformedPolicyException("Has prohibited field Id");
        }

        var syntax = new PolicySyntax(kind, hasVariables: version == "2012-10-17");
        var items = PolicyJson.Items(Choose(fields, "Statement", isWanted: true).Value, "Statement");
        var statements = bucket is null
            ? Array.ConvertAll(items, item => ReadStatement(item, syntax, bucket))
            : PolicyJson.ReadStatements(items, item => ReadStatement(item, syntax, bucket));
        var sids = new HashSet<string>();
        return Array.Find(statements, statement => statement.Sid is { Length: > 0 } sid && !sids.Add(sid)) is { } twice
            ? throw new MalformedPolicyException("Statement IDs (SID) in a single policy must be unique", twice.Sid!)
            : new Policy(text, kind, statements, syntax.ReadsObjectTags);
    }

    private static bool NamesPrincipals(PolicyKind kind) => kind is PolicyKind.Resource or PolicyKind.Trust;

    private static Statement ReadStatement(JsonElement element, PolicySyntax syntax, string? bucket)
    {
        var fields = PolicyJson.Fields(element, "Statement", StatementFields);
        var isDeny = IsDeny(fields);
        var isTrust = syntax.Kind == PolicyKind.Trust;
        var principal = Choose(fields, "Principal", NamesPrincipals(syntax.Kind));
        var action = Choose(fields, "Action", isWanted: true);
        var resource = Choose(fields, "Resource", !isTrust);
        if (principal.IsNegated && (!isDeny || isTrust))
        {
            throw new MalformedPolicyException("NotPrincipal is valid only in a Deny statement of a bucket policy");
        }

        var actions = PolicyJson.Strings(action.Value, "Action");
        var resources = isTrust ? null : PolicyJson.Strings(resource.Value, "Resource");
        if (isTrust && Array.Find(actions, IsOutsideSts) is { } foreign)
        {
            throw new MalformedPolicyException("A trust policy may only specify STS actions", foreign);
        }

        var statement = new Statement
        {
            Sid = PolicyJson.FindText(fields, "Sid"),
            IsDeny = isDeny,
            Principals = NamesPrincipals(syntax.Kind) ? ReadPrincipals(principal.Value) : null,
            IsNotPrincipal = principal.IsNegated,
            Actions = new ActionSet(actions, action.IsNegated),
            Resources = resources?.Select(text => ReadResource(text, syntax)).ToArray(),
            IsNotResource = resource.IsNegated,
            Conditions = fields.TryGetValue("Condition", out var block) ? [.. ReadConditions(block, syntax)] : [],
        };
        if (bucket is not null)
        {
            BucketStatements.Check(statement, actions, resources!, bucket);
        }

        return statement;
    }

    public static bool IsDeny(Dictionary<string, JsonElement> fields) => PolicyJson.FindText(fields, "Effect") switch
    {
        "Allow" => false,
        "Deny" => true,
        null => throw new MalformedPolicyException("Missing required field Effect"),
        var other => throw new MalformedPolicyException("Invalid effect", other),
    };

    private static bool IsOutsideSts(string action) => !action.StartsWith("sts:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Finds a field or its negated form, exactly one of which must be present if it is wanted.</summary>
    public static (JsonElement Value, bool IsNegated) Choose(
        Dictionary<string, JsonElement> fields, string name, bool isWanted) =>
        (fields.TryGetValue(name, out var plain), fields.TryGetValue("Not" + name, out var negated), isWanted) switch
        {
            (true, true, _) => throw new MalformedPolicyException($"A statement cannot have both {name} and Not{name}"),
            (false, false, true) => throw new MalformedPolicyException($"Missing required field {name}"),
            (false, false, false) => default,
            (_, _, false) => throw new MalformedPolicyException($"Has prohibited field {name}"),
            (true, _, _) => (plain, false),
            _ => (negated, true),
        };

    private static PrincipalSet ReadPrincipals(JsonElement element)
    {
        if (element.ValueKind == JsonValueKind.String && element.ValueEquals("*"))
        {
            return new PrincipalSet([("AWS", "*")]);
        }

        return element.ValueKind == JsonValueKind.Object && element.GetPropertyCount() > 0
            ? new PrincipalSet(
                from field in PolicyJson.Fields(element, "Principal")
                from value in PolicyJson.Strings(field.Value, "Principal")
                select (field.Key, value))
            : throw new MalformedPolicyException("Invalid principal in policy", element.GetRawText());
    }

    public static ArnPattern ReadResource(string text, PolicySyntax syntax)
    {
        var fields = ArnPattern.Split(text);
        var isValid = fields is ["*"] or ["arn", .., "*"] or ["arn", not "", not "", _, _, not ""]
            && !fields.SkipLast(1).Any(field => field.Contains('$'));
        return isValid
            ? new ArnPattern(text, syntax)
            : throw new MalformedPolicyException("Policy has invalid resource", text);
    }

    public static IEnumerable<Condition> ReadConditions(JsonElement block, PolicySyntax syntax)
    {
        foreach (var (name, tests) in PolicyJson.Fields(block, "Condition"))
        {
            var keys = PolicyJson.Fields(tests, name);
            if (keys.Count == 0)
            {
                throw new MalformedPolicyException("Policy has a condition without a key", name);
            }

            foreach (var (key, values) in keys)
            {
                yield return key.Split(':', 2) is [not "", not ""]
                    ? new Condition(name, syntax.Key(key), PolicyJson.Scalars(values, key), syntax)
                    : throw new MalformedPolicyException("Policy has an invalid condition key", key);
            }
        }
    }
}
