using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Ambry.Admin.Api;

/// <summary>
/// The JSON of all requests and responses. Each file of declarations has its own generated context, and these options
/// combine them. A field is required if it is a reference that is not nullable and has no default, so a field that
/// older releases do not send must be nullable. Thread safe.
/// </summary>
public static class AdminJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        PropertyNameCaseInsensitive = true,
        RespectNullableAnnotations = true,
        TypeInfoResolver = JsonTypeInfoResolver.Combine(FindContexts()).WithAddedModifier(MarkRequired),
    };

    /// <exception cref="NotSupportedException">No context names the type.</exception>
    public static JsonTypeInfo Of(Type type) => Options.GetTypeInfo(type);

    /// <summary>Returns a response as the listener sends it: indented, with a final line feed.</summary>
    public static byte[] Write(object response)
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Indented = true }))
        {
            JsonSerializer.Serialize(json, response, Of(response.GetType()));
        }

        buffer.WriteByte((byte)'\n');
        return buffer.ToArray();
    }

    /// <summary>Null when the text does not fit the type.</summary>
    public static object? TryRead(ReadOnlySpan<byte> json, Type type)
    {
        try
        {
            return JsonSerializer.Deserialize(json, Of(type));
        }
        catch (JsonException)
        {
            // The caller describes the expected format.
            return null;
        }
    }

    private static IJsonTypeInfoResolver[] FindContexts() =>
    [
        .. typeof(AdminJson).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(JsonSerializerContext)))
            .Select(type => (IJsonTypeInfoResolver)Activator.CreateInstance(type)!),
    ];

    private static void MarkRequired(JsonTypeInfo type)
    {
        foreach (JsonPropertyInfo property in type.Properties)
        {
            property.IsRequired |= !property.PropertyType.IsValueType
                && property.AssociatedParameter is { IsNullable: false, HasDefaultValue: false };
        }
    }
}
