using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Xml;
using System.Xml.Linq;

namespace Ambry.Import.Setup;

/// <summary>Compares documents by their meaning. MinIO writes lists in another order each time. Pure.</summary>
internal static class CanonicalText
{
    /// <summary>Empty for nothing.</summary>
    public static string DigestOf(ReadOnlySpan<byte> bytes) =>
        bytes.IsEmpty ? "" : Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 12));

    public static string DigestOf(string text) => DigestOf(Encoding.UTF8.GetBytes(text));

    public static string DigestOfDocument(string? document) => DigestOf(Join(PartsOf(document)));

    /// <summary>The statements of a policy, or the rules and other top elements of XML.</summary>
    public static HashSet<string> PartsOf(string? document)
    {
        try
        {
            return document?.TrimStart() switch
            {
                null => [],
                ['<', ..] xml => [.. XElement.Parse(xml).Elements().Select(Of).Where(part => part.Length > 0)],
                var json => JsonElement.Parse(json).GetProperty("Statement") switch
                {
                    { ValueKind: JsonValueKind.Array } all => [.. all.EnumerateArray().Select(Of)],
                    var only => [Of(only)],
                },
            };
        }
        catch (Exception fault) when (
            fault is JsonException or XmlException or KeyNotFoundException or InvalidOperationException)
        {
            return [document!];
        }
    }

    /// <summary>Ignores order, and the difference between a value and a list of one.</summary>
    public static string Of(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => Join(json.EnumerateArray().Select(Of)),
        JsonValueKind.Object =>
            "{" + Join(json.EnumerateObject().Select(one => $"{Quote(one.Name)}:{Of(one.Value)}")) + "}",
        JsonValueKind.String => Quote(json.GetString()),
        _ => Quote(json.GetRawText()),
    };

    /// <summary>Ignores order, the ids of rules, and the elements that say what their absence would say.</summary>
    private static string Of(XElement element)
    {
        string name = element.Name.LocalName;
        string value = element.HasElements ? Join(element.Elements().Select(Of).Where(part => part.Length > 0))
            : element.Value == "" || (element.Value == "false" && name is not ("Prefix" or "Key" or "Value")) ? ""
            : Quote(element.Value);
        return value == "" || name == "ID" ? "" : $"{name}({value})";
    }

    private static string Quote(string? text) => JsonSerializer.Serialize(text);

    private static string Join(IEnumerable<string> parts) =>
        string.Join(',', parts.Distinct().Order(StringComparer.Ordinal));
}
