using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Ambry.ClusterMap;

namespace Ambry.Admin.Api;

/// <summary>A request as it travels.</summary>
/// <param name="Target">The escaped path and query.</param>
/// <param name="Header">The value of the operation's header; null for none.</param>
public sealed record EncodedRequest(string Target, string? Header, byte[]? Body);

/// <summary>Spreads the fields of a request over path, query, header and body, and collects them again. Pure.</summary>
public static class RequestCodec
{
    /// <summary>Null and false are left out of the query, and a list repeats its parameter.</summary>
    public static EncodedRequest Encode(AdminOperation operation, object request)
    {
        JsonObject fields = JsonSerializer.SerializeToNode(request, AdminJson.Of(operation.RequestType))!.AsObject();
        var encoded = new EncodedRequest(operation.Template, Header: null, Body: null);
        List<string> query = [];
        foreach ((JsonPropertyInfo field, FieldPlace place) in operation.Fields.Where(f => f.Place != FieldPlace.Body))
        {
            JsonNode? value = fields[field.Name];
            fields.Remove(field.Name);
            if (place == FieldPlace.Query)
            {
                IEnumerable<JsonNode?> items = value is JsonArray list ? list : Enumerable.Repeat(value, 1);
                query.AddRange(items.Where(item => item is not null && item.GetValueKind() != JsonValueKind.False)
                    .Select(item => $"{field.Name}={Escape(item)}"));
                continue;
            }

            encoded = place switch
            {
                FieldPlace.Path => encoded with { Target = encoded.Target.Replace($"{{{field.Name}}}", Escape(value)) },
                FieldPlace.Header => encoded with { Header = value?.ToString() },
                _ => encoded with { Body = (byte[]?)field.Get!(request) },
            };
        }

        return encoded with
        {
            Target = query.Count == 0 ? encoded.Target : $"{encoded.Target}?{string.Join('&', query)}",
            Body = fields.Count == 0 ? encoded.Body : Encoding.UTF8.GetBytes(fields.ToJsonString()),
        };
    }

    /// <summary>Returns null when the request does not fit its record.</summary>
    /// <param name="find">Returns the values of a field outside the body.</param>
    public static object? TryDecode(
        AdminOperation operation, Func<FieldPlace, string, IReadOnlyList<string?>> find, byte[] body)
    {
        var fields = new JsonObject(new JsonNodeOptions { PropertyNameCaseInsensitive = true });
        try
        {
            if (body.Length > 0 && operation.Fields.Any(field => field.Place == FieldPlace.Body))
            {
                ReadMembers(body, fields);
            }

            // These come last, so that the body cannot name another resource than the audited path.
            foreach ((JsonPropertyInfo field, FieldPlace place) in operation.Fields)
            {
                if (place == FieldPlace.WholeBody)
                {
                    fields[field.Name] = Convert.ToBase64String(body);
                }
                else if (place != FieldPlace.Body && find(place, field.Name) is { Count: > 0 } values)
                {
                    fields[field.Name] = ToNode(field, values);
                }
            }

            return fields.Deserialize(AdminJson.Of(operation.RequestType));
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException or ArgumentException)
        {
            // The operation's error describes the expected format.
            return null;
        }
    }

    private static string Escape(JsonNode? value) => Uri.EscapeDataString(value?.ToString() ?? "");

    /// <summary>Takes the encodings that shells and editors produce. A member that is null counts as absent.</summary>
    private static void ReadMembers(byte[] body, JsonObject fields)
    {
        foreach (JsonProperty member in JsonElement.Parse(TextFile.ToUtf8(body).Span).EnumerateObject())
        {
            fields.Remove(member.Name);
            if (member.Value.ValueKind != JsonValueKind.Null)
            {
                fields[member.Name] = JsonNode.Parse(member.Value.GetRawText());
            }
        }
    }

    /// <summary>A value that does not fit the field's type stays as it is, and the serializer rejects it.</summary>
    private static JsonNode ToNode(JsonPropertyInfo field, IReadOnlyList<string?> values)
    {
        Type type = Nullable.GetUnderlyingType(field.PropertyType) ?? field.PropertyType;
        string text = string.Join(',', values);
        return type == typeof(bool) ? JsonValue.Create(text == "true")
            : type.IsPrimitive && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
                ? JsonValue.Create(number)
            : type == typeof(IReadOnlyList<string>) || (field.IsRequired && values.Count > 1)
                ? new JsonArray([.. values.Select(value => (JsonNode?)value)])
            : JsonValue.Create(text);
    }
}
