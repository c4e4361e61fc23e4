using System.Buffers;
using System.Text.Json;

namespace Ambry.Identity.Accounts;

/// <summary>A non-root bucket owner, stored as JSON in the metadata store's settings. Immutable.</summary>
/// <param name="Id">The canonical id, which buckets record.</param>
/// <param name="AccountId">12 digits.</param>
internal sealed record UserRecord(string Id, string Name, string Email, string AccountId, DateTimeOffset CreatedAt)
{
    public const string Prefix = "user/";

    /// <summary>Replaces the field "name", so that an earlier release skips the account and refuses its keys.</summary>
    private const string DisabledName = "disabled.name";

    public string SettingName => Prefix + Id;

    /// <summary>See <see cref="Access.Principal.AccountGeneration"/>.</summary>
    public int Generation { get; init; }

    /// <summary>No key and no session of a disabled account signs requests.</summary>
    public bool IsDisabled { get; init; }

    public byte[] ToJson()
    {
        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output))
        {
            json.WriteStartObject();
            json.WriteString(IsDisabled ? DisabledName : "name", Name);
            json.WriteString("email", Email);
            json.WriteString("accountId", AccountId);
            json.WriteString("createdAt", CreatedAt);
            if (Generation > 0)
            {
                json.WriteNumber("generation", Generation);
            }

            json.WriteEndObject();
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Null for an unrecognised value, which a newer release may have written.</summary>
    public static UserRecord? TryParse(string settingName, ReadOnlyMemory<byte> value)
    {
        try
        {
            using var json = JsonDocument.Parse(value);
            JsonElement root = json.RootElement;
            string id = settingName[Prefix.Length..];
            bool isDisabled = root.TryGetProperty(DisabledName, out _);
            return id.Length > 0
                ? new UserRecord(
                    id,
                    root.GetProperty(isDisabled ? DisabledName : "name").GetString() ?? "",
                    root.GetProperty("email").GetString() ?? "",
                    root.GetProperty("accountId").GetString() ?? "",
                    root.GetProperty("createdAt").GetDateTimeOffset())
                {
                    Generation = root.TryGetProperty("generation", out JsonElement number) ? number.GetInt32() : 0,
                    IsDisabled = isDisabled,
                }
                : null;
        }
        catch (Exception fault) when (
            fault is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            // The caller reports the invalid record.
            return null;
        }
    }
}
