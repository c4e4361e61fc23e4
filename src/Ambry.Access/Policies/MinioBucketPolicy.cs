using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Ambry.Access.Policies;

/// <summary>
/// Rewrites a bucket policy from MinIO's spelling into AWS's, which every release and mode reads. The result allows
/// nothing more and denies nothing less. Other faults stay in the text, for <see cref="PolicyReader"/> to name. Pure.
/// </summary>
public static class MinioBucketPolicy
{
    private static readonly JsonSerializerOptions Readable =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the same text if AWS takes it, and null if its list of statements is empty.</summary>
    public static string? Respell(string text, string bucket)
    {
        try
        {
            return text.Length > Policy.TextLengthMax ? text : PolicyJson.Read(text.TrimStart('\uFEFF'), root =>
            {
                JsonObject document = Rename(root, "Version", "Id", "Statement");
                JsonNode? given = document["Statement"];
                if (given is JsonArray { Count: 0 } && document.All(one => one.Key is "Version" or "Id" or "Statement"))
                {
                    return null;
                }

                HashSet<string> sids = [];
                Replace(document, "Statement", statement => RespellStatement(statement, bucket, sids));
                string respelt = document.ToJsonString(Readable);
                return JsonElement.DeepEquals(root, JsonElement.Parse(respelt)) ? text : respelt;
            });
        }
        catch (MalformedPolicyException)
        {
            return text;
        }
    }

    private static JsonObject RespellStatement(JsonElement element, string bucket, HashSet<string> sids)
    {
        JsonObject statement = Rename(element, PolicyReader.StatementFields);
        foreach (string name in (string[])["Action", "NotAction", "Resource", "NotResource"])
        {
            if (statement[name] is JsonArray { Count: 0 })
            {
                statement.Remove(name);
            }
        }

        if (statement["Sid"]?.ToString() is { Length: > 0 } sid && !sids.Add(sid))
        {
            statement.Remove("Sid");
        }

        if (statement["Principal"] is JsonObject)
        {
            Replace(statement, "Principal", principal => Rename(principal, "AWS"));
        }

        // No request asks for these actions. A Deny of one, or an Allow of nothing else, would silently do nothing.
        if ($"{statement["Effect"]}" == "Allow" && statement["Action"] is JsonArray actions && !actions.All(IsOwn))
        {
            actions.RemoveAll(IsOwn);
        }

        Replace(statement, "Resource", resource => Narrow(resource, bucket));
        Replace(statement, "NotResource", resource => Narrow(resource, bucket));
        return statement;
    }

    private static bool IsOwn(JsonNode? action) =>
        MinioPolicyReader.OwnActions.Contains($"{action}".ToLowerInvariant()) && S3Actions.Find($"{action}") is null;

    /// <summary>Within the bucket "site", "s*/a" matches exactly the resources of "site*/a".</summary>
    private static JsonNode? Narrow(JsonElement resource, string bucket) =>
        $"{resource}".Split('*', 2) is [var start, ("" or ['/', ..]) and var rest]
        && start.StartsWith(Arns.S3Prefix, StringComparison.Ordinal)
        && (Arns.S3Prefix + bucket).StartsWith(start, StringComparison.Ordinal)
            ? $"{Arns.S3Prefix}{bucket}*{rest}"
            : JsonNode.Parse(resource.GetRawText());

    /// <summary>Gives the known fields their case, and leaves them out if they are null.</summary>
    private static JsonObject Rename(JsonElement element, params string[] known)
    {
        var renamed = new JsonObject();
        foreach (var (key, value) in PolicyJson.Fields(element, ""))
        {
            string? name = Array.Find(known, one => one.Equals(key, StringComparison.OrdinalIgnoreCase));
            if ((name is null || value.ValueKind != JsonValueKind.Null)
                && !renamed.TryAdd(name ?? key, JsonNode.Parse(value.GetRawText())))
            {
                throw new MalformedPolicyException("Policy has a duplicate key", key);
            }
        }

        return renamed;
    }

    /// <summary>Replaces a field's single value, or each value of its list.</summary>
    private static void Replace(JsonObject parent, string name, Func<JsonElement, JsonNode?> change)
    {
        if (parent[name] is { } node)
        {
            var value = JsonElement.Parse(node.ToJsonString());
            parent[name] =
                node is JsonArray ? new JsonArray([.. value.EnumerateArray().Select(change)]) : change(value);
        }
    }
}
