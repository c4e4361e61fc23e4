using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Identity.Secrets;

/// <summary>The setting that records that access key secrets are sealed, and with which key. Immutable.</summary>
/// <param name="IsClean">Whether earlier plaintext secrets have also been purged from the files.</param>
internal sealed record SealingRecord(string KeyId, bool IsClean)
{
    public const string SettingName = "sealing";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>Null when secrets are not sealed.</summary>
    /// <exception cref="IOException">The settings cannot be read just now, or the record's format is
    /// unknown.</exception>
    public static async ValueTask<SealingRecord?> FindAsync(ISystemSettings settings, CancellationToken token)
    {
        if (await settings.FindAsync(SettingName, token) is not { } setting)
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize<SealingRecord>(setting.Value.Span, Json) is { KeyId: not null } record
                ? record
                : throw new JsonException("no key is named");
        }
        catch (JsonException fault)
        {
            // Treating the record as absent would write secrets in plaintext.
            throw new IOException($"The setting {SettingName} cannot be read: {fault.Message}", fault);
        }
    }

    public ValueTask<SettingResult> PutAsync(ISystemSettings settings, CancellationToken token) =>
        settings.PutAsync(SettingName, JsonSerializer.SerializeToUtf8Bytes(this, Json), expectedVersion: null, token);
}
