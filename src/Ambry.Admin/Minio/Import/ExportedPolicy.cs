using System.Text.Json;

namespace Ambry.Admin.Minio.Import;

/// <summary>Inspects the JSON of MinIO's policies. Pure.</summary>
internal static class ExportedPolicy
{
    /// <summary>MinIO writes the items of a list in another order each time.</summary>
    /// <param name="first">A valid policy, or null for none.</param>
    public static bool AreEqual(string? first, string? second) => first is null || second is null
        ? first == second
        : Normalize(JsonElement.Parse(first)) == Normalize(JsonElement.Parse(second));

    /// <summary>Also reads a policy that does not compile here.</summary>
    public static bool HasDeny(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray().Any(HasDeny),
        JsonValueKind.Object => json.EnumerateObject().Any(
            one => one.Name.Equals("Effect", StringComparison.OrdinalIgnoreCase)
                ? one.Value.ToString() != "Allow"
                : HasDeny(one.Value)),
        _ => false,
    };

    /// <summary>
    /// Whether a service account keeps its parent's rights. With a version or an empty list of statements it has none.
    /// </summary>
    public static bool IsBlank(JsonElement json) =>
        json.ValueKind == JsonValueKind.Object && json.EnumerateObject().All(one => one.Value.ToString() is "");

    /// <summary>Ignores order, and the difference between a value and a list of one.</summary>
    private static string Normalize(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => Join(json.EnumerateArray().Select(Normalize)),
        JsonValueKind.Object => "{" + Join(json.EnumerateObject().Select(NormalizeField)) + "}",
        JsonValueKind.String => JsonSerializer.Serialize(json.GetString()),
        _ => JsonSerializer.Serialize(json.GetRawText()),
    };

    private static string NormalizeField(JsonProperty one) =>
        JsonSerializer.Serialize(one.Name) + ":" + Normalize(one.Value);

    private static string Join(IEnumerable<string> parts) =>
        string.Join(',', parts.Distinct().Order(StringComparer.Ordinal));
}
