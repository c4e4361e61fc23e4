using System.Text.Json;

namespace Ambry.Access.Policies;

/// <summary>Reads the JSON forms of the policy grammar. Faults throw <see cref="MalformedPolicyException"/>.</summary>
internal static class PolicyJson
{
    /// <summary>A valid document has at most six levels.</summary>
    private const int DepthMax = 8;

    private const string Invalid = "Policies must be valid JSON";
    private const string NotJson = Invalid + " and the first byte must be '{'";

    public static T Read<T>(string text, Func<JsonElement, T> read)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = DepthMax });
            return document.RootElement.ValueKind == JsonValueKind.Object
                ? read(document.RootElement)
                : throw new MalformedPolicyException(NotJson);
        }
        catch (JsonException fault)
        {
            throw new MalformedPolicyException(!text.AsSpan().TrimStart().StartsWith('{')
                ? NotJson
                : $"{Invalid}: {CauseOf(text)} at line {fault.LineNumber + 1}, byte {fault.BytePositionInLine + 1}");
        }
        catch (Exception fault) when (fault is InvalidOperationException or ArgumentException)
        {
            // System.Text.Json reports an unpaired surrogate in this way.
            throw new MalformedPolicyException($"{Invalid}: a string is not valid Unicode");
        }
    }

    /// <param name="known">The permitted names; none permits all.</param>
    public static Dictionary<string, JsonElement> Fields(JsonElement element, string name, params string[] known)
    {
        if (element.ValueKind != JsonValueKind.Object)
        {
            throw new MalformedPolicyException("Policy has a field that must be an object", name);
        }

        var fields = new Dictionary<string, JsonElement>();
        foreach (var field in element.EnumerateObject())
        {
            if (known.Length > 0 && !known.Contains(field.Name))
            {
                throw new MalformedPolicyException("Unknown field", field.Name);
            }

            if (!fields.TryAdd(field.Name, field.Value))
            {
                throw new MalformedPolicyException("Policy has a duplicate key", field.Name);
            }
        }

        return fields;
    }

    /// <summary>A single value stands for an array of one.</summary>
    public static JsonElement[] Items(JsonElement element, string name) =>
        element.ValueKind != JsonValueKind.Array ? [element]
        : element.GetArrayLength() > 0 ? [.. element.EnumerateArray()]
        : throw new MalformedPolicyException("Policy has a field that cannot be empty", name);

    /// <summary>Reads each statement. A fault ends with the statement's number and its Sid.</summary>
    public static T[] ReadStatements<T>(JsonElement[] items, Func<JsonElement, T> read) =>
    [
        .. items.Select((item, index) =>
        {
            try
            {
                return read(item);
            }
            catch (MalformedPolicyException fault)
            {
                string message = $"{fault.Message}, in statement {index + 1}";
                throw item.ValueKind == JsonValueKind.Object && item.TryGetProperty("Sid", out var id) && $"{id}" != ""
                    ? new MalformedPolicyException($"{message} with the Sid", $"{id}")
                    : new MalformedPolicyException(message);
            }
        }),
    ];

    public static string[] Strings(JsonElement element, string name) =>
        Array.ConvertAll(Items(element, name), item => Text(item, name));

    /// <summary>The values of a condition, which may also be numbers and booleans.</summary>
    public static string[] Scalars(JsonElement element, string name) => Array.ConvertAll(
        Items(element, name),
        item => item.ValueKind is JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False
            ? item.GetRawText()
            : Text(item, name));

    public static string? FindText(Dictionary<string, JsonElement> fields, string name) =>
        fields.TryGetValue(name, out var element) ? Text(element, name) : null;

    private static string CauseOf(string text) =>
        Parses(text, new() { MaxDepth = DepthMax, AllowTrailingCommas = true }) ? "a comma before the closing bracket"
        : Parses(text, new() { MaxDepth = DepthMax, CommentHandling = JsonCommentHandling.Skip }) ? "a comment"
        : Parses(text, default) ? $"more than {DepthMax} levels of nesting"
        : "a syntax error";

    private static bool Parses(string text, JsonDocumentOptions options)
    {
        try
        {
            JsonDocument.Parse(text, options).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static string Text(JsonElement element, string name) => element.ValueKind == JsonValueKind.String
        ? element.GetString()!
        : throw new MalformedPolicyException("Policy has a value that must be a string", name);
}
