using System.Text.Json;
using System.Text.Json.Nodes;

namespace Ambry.Mc;

/// <summary>
/// Edits the statements of a bucket policy that open one prefix to anybody, in the form that MinIO's client reads and
/// writes. All other statements stay. Not thread safe.
/// </summary>
internal sealed class AnonymousPolicy(JsonElement policy, string bucket, string prefix)
{
    private const string Locate = "s3:GetBucketLocation";
    private const string List = "s3:ListBucket";
    private const string ListUploads = "s3:ListBucketMultipartUploads";
    private const string Read = "s3:GetObject";
    private const string Write = "s3:PutObject";

    private static readonly string[] Writing =
        ["s3:AbortMultipartUpload", "s3:DeleteObject", "s3:ListMultipartUploadParts", Write];

    private readonly string _bucket = $"arn:aws:s3:::{bucket}";
    private readonly string _objects = $"arn:aws:s3:::{bucket}/{prefix}*";
    private readonly List<JsonObject> _statements =
        [.. Items(JsonObject.Create(policy)!["Statement"]).OfType<JsonObject>().Select(Copy)];

    public string Level => (Allows(Read, _objects), Allows(Write, _objects)) switch
    {
        (true, true) => "public",
        (true, false) => "download",
        (false, true) => "upload",
        _ => prefix.Length == 0 && _statements.Count > 0 ? "custom" : "private",
    };

    private IEnumerable<JsonObject> Plain => _statements.Where(one => IsPublic(one) && one["Condition"] is null);

    /// <summary>Null if no statement is left.</summary>
    public string? ToJson() => _statements.Count == 0
        ? null
        : JsonSerializer.Serialize(new { Version = "2012-10-17", Statement = _statements });

    public void Set(string level)
    {
        (bool reads, bool writes) = level switch
        {
            "none" or "private" => (false, false),
            "download" => (true, false),
            "upload" => (false, true),
            "public" => (true, true),
            _ => throw new CommandException($"'{level}' is not none, download, upload or public."),
        };
        Revoke();
        if (reads || writes)
        {
            Add([.. reads ? [Read] : (string[])[], .. writes ? Writing : []], _objects);
        }

        if (reads)
        {
            Add([List], _bucket, prefix);
        }

        // These serve all prefixes together.
        bool anyWrites = Plain.Any(one => Has(one["Action"], Write));
        Ensure(ListUploads, anyWrites);
        Ensure(Locate, anyWrites || Plain.Any(one => Has(one["Action"], Read)));
    }

    private static JsonObject Copy(JsonObject statement) => statement.DeepClone().AsObject();

    /// <summary>A single value stands for a list of one.</summary>
    private static IEnumerable<JsonNode?> Items(JsonNode? node) => node as JsonArray ?? (IEnumerable<JsonNode?>)[node];

    private static bool Has(JsonNode? node, string value) => Items(node).Any(item => $"{item}" == value);

    private static bool IsPublic(JsonObject statement) => Has(statement["Effect"], "Allow")
        && Has((statement["Principal"] as JsonObject)?["AWS"] ?? statement["Principal"], "*");

    private static JsonArray ToArray(IEnumerable<string> values) => [.. values.Select(value => (JsonNode)value)];

    private bool Allows(string action, string resource) =>
        Plain.Any(one => Has(one["Action"], action) && Has(one["Resource"], resource));

    private void Revoke()
    {
        foreach (JsonObject statement in _statements.Where(IsPublic).ToList())
        {
            if (statement["Condition"] is null)
            {
                Remove(statement, statement, "Resource", _objects);
            }
            else if ((statement["Condition"] as JsonObject)?["StringEquals"] is JsonObject equal)
            {
                Remove(statement, equal, "s3:prefix", prefix);
            }
        }

        if (prefix.Length == 0)
        {
            Ensure(List, isAllowed: false);
        }
    }

    /// <summary>Allows an action on the bucket itself, or removes it.</summary>
    private void Ensure(string action, bool isAllowed)
    {
        foreach (JsonObject statement in Plain.Where(one => Has(one["Resource"], _bucket)).ToList())
        {
            Remove(statement, statement, "Action", action);
        }

        if (isAllowed)
        {
            Add([action], _bucket);
        }
    }

    /// <summary>Removes a value from a list in the statement, and the statement with the list's last value.</summary>
    private void Remove(JsonObject statement, JsonObject parent, string field, string value)
    {
        if (Has(parent[field], value))
        {
            JsonArray rest = ToArray(Items(parent[field]).Select(item => $"{item}").Where(item => item != value));
            parent[field] = rest;
            _statements.RemoveAll(one => one == statement && rest.Count == 0);
        }
    }

    private void Add(string[] actions, string resource, string listed = "")
    {
        var statement = new JsonObject
        {
            ["Effect"] = "Allow",
            ["Principal"] = new JsonObject { ["AWS"] = ToArray(["*"]) },
            ["Action"] = ToArray(actions),
            ["Resource"] = ToArray([resource]),
        };
        if (listed.Length > 0)
        {
            var equal = new JsonObject { ["s3:prefix"] = ToArray([listed]) };
            statement["Condition"] = new JsonObject { ["StringEquals"] = equal };
        }

        _statements.Add(statement);
    }
}
