using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Metadata;

namespace Ambry.Gateway.Limits;

/// <summary>One stored rate limit. Rates are per second and gateway; null is unlimited. Immutable.</summary>
/// <param name="Scope">One of the four constants. A rule of another scope applies to nothing.</param>
/// <param name="Name">As the operator gave it.</param>
/// <param name="Id">The access key, the user's unique id, the account's number or the bucket's name.</param>
public sealed record RateRule(
    string Scope, string Name, string Id, long? Requests = null, long? UploadBytes = null, long? DownloadBytes = null)
{
    public const string Key = "key";
    public const string User = "user";
    public const string Account = "account";
    public const string Bucket = "bucket";

    /// <summary>The setting with all rules; see docs/formats.md.</summary>
    public const string SettingName = "rate-limits";

    public const int CountMax = 5_000;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static byte[] Write(IEnumerable<RateRule> rules) => JsonSerializer.SerializeToUtf8Bytes(rules, Json);

    /// <summary>Returns null for a value that this release cannot read.</summary>
    public static RateRule[]? TryRead(Setting? setting)
    {
        try
        {
            return setting is null ? [] : JsonSerializer.Deserialize<RateRule[]>(setting.Value.Span, Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
