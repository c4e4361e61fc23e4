using System.Text.Json;
using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Kms;

/// <summary>A master key as it is stored in a setting. Layout: docs/formats.md, "Master keys". Immutable.</summary>
/// <param name="Versions">Oldest first; empty for a key in Vault.</param>
internal sealed record KmsKey(string Name, DateTimeOffset CreatedAt, IReadOnlyList<KeyVersion> Versions)
{
    public const string Prefix = "kms/";

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public bool IsEnabled { get; init; } = true;

    /// <summary>Null unless the deletion is scheduled.</summary>
    public DateTimeOffset? DeleteAt { get; init; }

    /// <summary>The key's name in Vault's transit engine; null for a local key.</summary>
    public string? VaultKey { get; init; }

    /// <exception cref="IOException">The setting is damaged.</exception>
    public static KmsKey Parse(Setting setting)
    {
        try
        {
            return JsonSerializer.Deserialize<KmsKey>(setting.Value.Span, Json) ?? throw new JsonException();
        }
        catch (JsonException fault)
        {
            throw new IOException($"The setting {setting.Name} is not a master key.", fault);
        }
    }

    public KeyVersion Seal(string id, byte[] material, KeyRing ring, string ringKeyId) =>
        new(id, ring.Seal(ringKeyId, Convert.ToBase64String(material), $"{Prefix}{Name}/{id}"));

    /// <summary>Null when the ring lacks the key that sealed the version.</summary>
    public byte[]? TryOpen(KeyVersion version, KeyRing? ring) =>
        ring?.TryOpen(version.Sealed, $"{Prefix}{Name}/{version.Id}") is { } text
            ? Convert.FromBase64String(text)
            : null;

    /// <summary>The ring keys that this key needs and the ring lacks.</summary>
    public IReadOnlyList<string> MissingFrom(KeyRing? ring) =>
        [.. Versions.Where(version => TryOpen(version, ring) is null).Select(v => KeyRing.IdOf(v.Sealed)).Distinct()];

    public KeyVersion? FindVersion(string id) => Versions.FirstOrDefault(version => version.Id == id);
}

/// <param name="Id">Eight hexadecimal digits, which precede each data key that this version wraps.</param>
/// <param name="Sealed">The key material, sealed by the key ring.</param>
internal sealed record KeyVersion(string Id, string Sealed)
{
    public const int IdBytes = 4;
}
