using System.Text.Json;
using Ambry.Faults.Plans;

namespace Ambry.Faults.Targets;

/// <summary>Describes an external cluster, in the format given in docs/testing.md. Immutable.</summary>
internal sealed record ClusterFile(Uri Endpoint, string Region, IReadOnlyList<CommandNode> Nodes)
{
    private static readonly JsonDocumentOptions Lenient = new()
    {
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    /// <exception cref="FaultException">The text is invalid; the message gives the location.</exception>
    public static ClusterFile Parse(string text)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(text.TrimStart('\uFEFF'), Lenient);
            JsonElement root = document.RootElement;
            if (!Uri.TryCreate(Text(root, "endpoint", "the cluster"), UriKind.Absolute, out Uri? endpoint)
                || endpoint.Scheme is not ("http" or "https"))
            {
                throw new FaultException("endpoint: must be an address such as http://10.0.0.9:9000.");
            }

            string region = root.TryGetProperty("region", out JsonElement named) ? named.GetString()! : "us-east-1";
            return root.TryGetProperty("nodes", out JsonElement nodes) && nodes.GetArrayLength() > 0
                ? new ClusterFile(endpoint, region, [.. nodes.EnumerateArray().Select(ToNode)])
                : throw new FaultException("nodes: there must be one at least.");
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            throw new FaultException($"The file describes no cluster: {fault.Message}", fault);
        }
    }

    private static CommandNode ToNode(JsonElement node)
    {
        string name = Text(node, "name", "a node");
        string? admin = node.TryGetProperty("admin", out JsonElement address) ? address.GetString() : null;
        var commands = new Dictionary<FaultKind, FaultCommands>();
        if (node.TryGetProperty("faults", out JsonElement faults))
        {
            foreach (JsonProperty fault in faults.EnumerateObject())
            {
                commands[FaultKinds.TryParse(fault.Name, out FaultKind kind)
                    ? kind
                    : throw new FaultException(
                        $"{name}: '{fault.Name}' is no fault; there are "
                        + $"{string.Join(", ", FaultKinds.All.Select(FaultKinds.NameOf))}.")] =
                    new FaultCommands(Text(fault.Value, "begin", name), Text(fault.Value, "end", name));
            }
        }

        return new CommandNode(
            new TargetNode(name, Text(node, "role", name), admin, commands.Keys.ToHashSet()), commands);
    }

    private static string Text(JsonElement element, string key, string where) =>
        element.TryGetProperty(key, out JsonElement value) && value.GetString() is { Length: > 0 } text
            ? text
            : throw new FaultException($"{where}: '{key}' is missing.");
}

/// <summary>A node and the commands that begin and end each of its faults.</summary>
internal sealed record CommandNode(TargetNode Target, IReadOnlyDictionary<FaultKind, FaultCommands> Commands);

/// <summary>Two commands for the shell.</summary>
internal sealed record FaultCommands(string Begin, string End);
