using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Sts;

/// <summary>
/// The one setting that all sessions share: the key of their tokens, and the revocations. Immutable; the key is never
/// printed. Layout: docs/formats.md, "Session tokens".
/// </summary>
/// <param name="Generation">Counts the keys from 1.</param>
internal sealed record SessionState(int Generation)
{
    public const string SettingName = "sts/state";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <summary>In hex digits; null while the key is sealed.</summary>
    public string? Key { get; init; }

    public string? SealedKey { get; init; }

    /// <summary>The number of the last revocation. Numbers order revocations and sessions without a clock.</summary>
    public long Serial { get; init; }

    /// <summary>By the unique id or access key that was revoked.</summary>
    public IReadOnlyDictionary<string, Revocation> Revoked { get; init; } = new Dictionary<string, Revocation>();

    /// <summary>Identifies a parsed state in caches without keeping its revocations in memory.</summary>
    [JsonIgnore]
    public object Stamp { get; } = new();

    /// <summary>An unreadable record yields a state without a key, which accepts no token.</summary>
    public static SessionState Parse(Setting setting) => Parse(setting.Value.Span);

    /// <inheritdoc cref="Parse(Setting)"/>
    public static SessionState Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            return JsonSerializer.Deserialize<SessionState>(value, Json) ?? new SessionState(0);
        }
        catch (JsonException)
        {
            return new SessionState(0);
        }
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, Json);

    /// <summary>Null if the ring lacks the sealing key.</summary>
    public string? TryOpenKey(KeyRing? ring) => SealedKey is null ? Key : ring?.TryOpen(SealedKey, SettingName);

    public SessionState WithSealedKey(string key, KeyRing ring, string ringKeyId) =>
        this with { Key = null, SealedKey = ring.Seal(ringKeyId, key, SettingName) };

    public bool HasRevoked(Session session) => session.ListSources().Any(
        source => Revoked.TryGetValue(source.Key, out Revocation? revocation) && revocation.Serial > source.Value);

    public override string ToString() => $"{nameof(SessionState)} {Generation}";
}

internal sealed record Revocation(long Serial, DateTimeOffset At);
