using System.Text.Json;

namespace Ambry.Admin.Minio;

/// <summary>Reads the JSON of MinIO and its clients. Like Go, it takes field names in any case. Pure.</summary>
internal static class MinioJson
{
    /// <exception cref="JsonException">The bytes are not of the type, or a string is no Unicode text.</exception>
    public static T? Read<T>(byte[] json)
    {
        // A policy stays a JsonElement, which decodes its strings only when they are used.
        try
        {
            for (var reader = new Utf8JsonReader(json); reader.Read();)
            {
                if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName)
                {
                    _ = reader.GetString();
                }
            }
        }
        catch (InvalidOperationException fault)
        {
            throw new JsonException("A string is no Unicode text.", fault);
        }

        return JsonSerializer.Deserialize<T>(json, JsonSerializerOptions.Web);
    }
}
