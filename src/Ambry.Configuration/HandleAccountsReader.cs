using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Handles;

namespace Ambry.Configuration;

/// <summary>Parses the handle API accounts of a configuration file. Pure.</summary>
internal static class HandleAccountsReader
{
    private static readonly JsonSerializerOptions Strict = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,
    };

    /// <summary>Checks only the format; <see cref="HandleOptionsRules"/> finds conflicts between accounts.</summary>
    public static bool TryRead(JsonElement element, out IReadOnlyList<HandleAccount>? value, out string fault)
    {
        value = null;
        fault = "must be a list of {\"name\", \"id\", \"containers\": [{\"name\", \"id\", …}]}";
        try
        {
            value = element.Deserialize<List<HandleAccount>>(Strict);
            return value is not null;
        }
        catch (JsonException wrong)
        {
            fault += $" ({wrong.Message})";
            return false;
        }
    }
}
