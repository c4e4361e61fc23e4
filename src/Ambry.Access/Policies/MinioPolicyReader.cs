using System.Collections.Frozen;
using System.Text.Json;

namespace Ambry.Access.Policies;

/// <summary>
/// Compiles an identity policy with MinIO's grammar and meaning; see docs/minio.md, "Policies". Its Allow statements
/// reach only S3 and MinIO's admin API, never IAM or STS.
/// </summary>
internal static class MinioPolicyReader
{
    private const string AdminPrefix = "admin:";

    private static readonly string[] DocumentFields = ["Version", "ID", "Statement"];

    /// <summary>MinIO ignores Principal in a user's policy. Another name may be a misspelt Condition.</summary>
    private static readonly string[] StatementFields =
        ["Sid", "Effect", "Principal", "Action", "NotAction", "Resource", "NotResource", "Condition"];

    /// <summary>Valid in a policy, although no request here asks for them.</summary>
    public static readonly FrozenSet<string> OwnActions = S3Actions.Split(
        "s3:",
        "DeleteBucketCors HeadBucket PutObjectFanOut "
            + "ResetBucketReplicationState").ToFrozenSet();

    /// <exception cref="MalformedPolicyException">The document is invalid.</exception>
    public static Policy Read(string text)
    {
        text = text.TrimStart('\uFEFF');
        return PolicyJson.Read(text, root =>
        {
            var fields = Fields(root, "Policy", DocumentFields);
            if (PolicyJson.FindText(fields, "Version") is not (null or "" or "2012-10-17") and var version)
            {
                throw new MalformedPolicyException("The policy must contain a valid version string", version);
            }

            var syntax = new PolicySyntax(PolicyKind.Identity, hasVariables: true);
            JsonElement[] items = fields.TryGetValue("Statement", out var list) ? PolicyJson.Items(list, "") : [];
            Statement[] statements =
                [.. PolicyJson.ReadStatements(items, item => ReadStatement(item, syntax)).SelectMany(parts => parts)];
            return new Policy(text, PolicyKind.Identity, statements, syntax.ReadsObjectTags) { IsMinio = true };
        });
    }

    /// <summary>Names match in any case. A null or an empty list counts as absent.</summary>
    private static Dictionary<string, JsonElement> Fields(JsonElement element, string name, string[] known)
    {
        var fields = new Dictionary<string, JsonElement>();
        foreach (var (key, value) in PolicyJson.Fields(element, name))
        {
            var field = Array.Find(known, one => one.Equals(key, StringComparison.OrdinalIgnoreCase))
                ?? throw new MalformedPolicyException("Unknown field", key);
            var isEmpty = value.ValueKind == JsonValueKind.Null
                || (value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == 0);
            if (!isEmpty && !fields.TryAdd(field, value))
            {
                throw new MalformedPolicyException("Policy has a duplicate key", key);
            }
        }

        return fields;
    }

    /// <summary>Returns up to four statements: for the admin API, for objects, for buckets, and for undo.</summary>
    private static List<Statement> ReadStatement(JsonElement element, PolicySyntax syntax)
    {
        var fields = Fields(element, "Statement", StatementFields);
        var isDeny = PolicyReader.IsDeny(fields);
        var action = PolicyReader.Choose(fields, "Action", isWanted: true);
        var names = Array.ConvertAll(PolicyJson.Strings(action.Value, "Action"), CheckAction);
        Condition[] conditions = fields.TryGetValue("Condition", out var block) ? ReadConditions(block, syntax) : [];
        var isOfS3 = action.IsNegated || !Array.TrueForAll(names, IsOfOtherService);
        var resource = isOfS3 ? PolicyReader.Choose(fields, "Resource", isWanted: true) : default;
        string[] resources = isOfS3 ? [.. PolicyJson.Strings(resource.Value, "Resource").Select(CheckResource)] : [];
        var deniesEverywhere = isDeny && !resource.IsNegated && resources.Any(one => one is "*" or Arns.S3Prefix + "*");
        List<Statement> statements = FindOthers(names, action.IsNegated, isDeny, deniesEverywhere) is { } others
            ? [Create(others, ["*"], isNotResource: false)]
            : [];
        if (isOfS3)
        {
            var named = new ActionSet(names, isNegated: false);
            string[] buckets = [.. resources.Union(resources.Select(BucketOf).OfType<string>())];
            var isSplit = buckets.Length > resources.Length;
            var ofObjects = new ActionSet(one => Covers(one) && !(isSplit && one.Scope == S3Scope.Bucket))
            {
                NamesReplication = !action.IsNegated && named.NamesReplication,
            };
            statements.Add(Create(ofObjects, resources, resource.IsNegated));
            if (isSplit)
            {
                var ofBuckets = new ActionSet(one => Covers(one) && one.Scope == S3Scope.Bucket);
                statements.Add(Create(ofBuckets, buckets, resource.IsNegated));
            }

            if (!action.IsNegated && Array.FindAll(names, UndoActions.HasPrefix) is [_, ..] ofUndo)
            {
                statements.Add(Create(new ActionSet(ofUndo, isNegated: false), resources, resource.IsNegated));
            }

            bool Covers(S3Action one) => (named.Contains(one) || named.Contains(Unversioned(one))) != action.IsNegated;
        }

        return statements;

        Statement Create(ActionSet actions, string[] resources, bool isNotResource) => new()
        {
            Sid = PolicyJson.FindText(fields, "Sid"),
            IsDeny = isDeny,
            Principals = null,
            IsNotPrincipal = false,
            Actions = actions,
            Resources = Array.ConvertAll(resources, text => PolicyReader.ReadResource(text, syntax)),
            IsNotResource = isNotResource,
            Conditions = conditions,
        };
    }

    /// <summary>
    /// The statement's actions outside S3, which have no resources. An Allow must name the admin API. A wildcard or
    /// NotAction reaches them only in a Deny of all resources.
    /// </summary>
    private static ActionSet? FindOthers(string[] names, bool isNegated, bool isDeny, bool deniesEverywhere) =>
        deniesEverywhere ? new ActionSet(isNegated ? [.. names, "s3:*"] : names, isNegated)
        : !isNegated && Array.FindAll(names, name => isDeny ? IsOfOtherService(name) : Has(name, AdminPrefix))
            is { Length: > 0 } named ? new ActionSet(named, isNegated: false)
        : null;

    private static bool IsOfOtherService(string name) =>
        Has(name, AdminPrefix) || Has(name, "kms:") || Has(name, "sts:");

    private static bool Has(string name, string prefix) => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase);

    /// <summary>MinIO asks for the same action with and without a version.</summary>
    private static S3Action Unversioned(S3Action action) => action.Name == "s3:listbucketversions"
        ? S3Actions.Find("s3:ListBucket")!
        : S3Actions.Find(action.Name.Replace("objectversion", "object", StringComparison.Ordinal)) ?? action;

    /// <summary>MinIO matches a bucket as "NAME/", so the pattern "NAME/*" covers the bucket itself.</summary>
    private static string? BucketOf(string resource) =>
        resource.Split('/', 2) is [var bucket, var key] && key.AsSpan().Trim('*').IsEmpty ? bucket : null;

    private static string CheckAction(string name)
    {
        var pattern = new Wildcard(name.ToLowerInvariant());
        var isKnown = IsOfOtherService(name) || UndoActions.AreNamedBy(name)
            || S3Actions.All.Select(action => action.Name).Concat(OwnActions).Any(known => pattern.Matches(known));
        return isKnown ? name : throw new MalformedPolicyException("Policy has invalid action", name);
    }

    private static string CheckResource(string text) =>
        text == "*" || (text.StartsWith(Arns.S3Prefix, StringComparison.Ordinal) && text != Arns.S3Prefix)
            ? text
            : throw new MalformedPolicyException("Policy has invalid resource", text);

    /// <summary>A key that no request has, such as aws:groups, would silently disable a Deny.</summary>
    private static Condition[] ReadConditions(JsonElement block, PolicySyntax syntax)
    {
        Condition[] conditions = [.. PolicyReader.ReadConditions(block, syntax)];
        return Array.Find(conditions, condition => !S3ConditionKeys.IsKnown(condition.Key)) is { } unknown
            ? throw new MalformedPolicyException("Policy has an invalid condition key", unknown.Key.Text)
            : conditions;
    }
}
