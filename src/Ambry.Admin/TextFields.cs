using System.Text.Json;

namespace Ambry.Admin;

/// <summary>An admin request body: a JSON object of optional string fields. Immutable.</summary>
internal sealed class TextFields
{
    /// <summary>The maximum body size, far more than any request needs.</summary>
    public const int BodyBytesMax = 8 * 1024;

    private readonly Dictionary<string, string> _values;

    private TextFields(Dictionary<string, string> values)
    {
        _values = values;
    }

    /// <summary>Null when absent or empty.</summary>
    public string? this[string name] => _values.TryGetValue(name, out string? value) && value.Length > 0 ? value : null;

    /// <summary>For an invalid body, responds with the expected format and returns null.</summary>
    /// <param name="names">The allowed fields.</param>
    public static async Task<TextFields?> ReadAsync(AdminCall call, params string[] names)
    {
        if (await call.TryReadBodyAsync() is { } body && TryParse(body, names) is { } fields)
        {
            return fields;
        }

        await call.BadRequestAsync(
            $"the body has to be a JSON object with any of the texts {string.Join(", ", names)}, or empty");
        return null;
    }

    private static TextFields? TryParse(byte[] body, string[] names)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        if (body.Length == 0)
        {
            return new TextFields(values);
        }

        try
        {
            using var json = JsonDocument.Parse(body);
            foreach (JsonProperty property in json.RootElement.EnumerateObject())
            {
                if (!names.Contains(property.Name, StringComparer.Ordinal))
                {
                    return null;
                }

                values[property.Name] = property.Value.GetString() ?? "";
            }

            return new TextFields(values);
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            // The response describes the expected format.
            return null;
        }
    }
}
