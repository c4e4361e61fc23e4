using System.Text.Json;
using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Identity.Secrets;

/// <summary>
/// Converts the settings that hold a secret between this store's sealed form and a portable form in plaintext. A record
/// that does not parse, and a secret that the ring does not open, pass unchanged. Thread safe.
/// </summary>
internal sealed class PortableSecrets(ISystemSettings settings, SecretSeal seal, TimeProvider time)
{
    /// <summary>Takes the place of the ring key's id in a portable version of a master key.</summary>
    private const string Plain = "plain:";

    public static byte[] Export(string name, ReadOnlyMemory<byte> stored, SecretSeal seal) =>
        (IsBelow(name, CredentialRecord.Prefix) ? ExportCredential(name, stored, seal)
            : IsBelow(name, KmsKey.Prefix) ? ExportKey(stored, seal.Ring)
            : IsBelow(name, OutboundSecrets.Prefix) ? OutboundSecrets.TryExport(name, stored, seal.Ring)
            : name == SessionState.SettingName ? ExportSessions(stored, seal.Ring)
            : null) ?? stored.ToArray();

    /// <summary>Whether an exported access key, master key or outbound secret needs no key ring.</summary>
    public static bool IsOpen(string name, byte[] portable) =>
        IsBelow(name, CredentialRecord.Prefix) ? CredentialRecord.TryParse(name, portable) is { SealedSecret: null }
        : IsBelow(name, KmsKey.Prefix) ? TryParseKey(portable)?.Versions.All(IsPlain) == true
        : !IsBelow(name, OutboundSecrets.Prefix) || OutboundSecrets.TryExport(name, portable, ring: null) is not null;

    /// <summary>A version that the first key does not have in plaintext is taken from the second.</summary>
    public static byte[] JoinKeys(byte[] deciding, byte[] other)
    {
        if (TryParseKey(deciding) is not { } first || TryParseKey(other) is not { } second)
        {
            return deciding;
        }

        KeyVersion[] versions =
        [
            .. second.Versions.Where(one => first.FindVersion(one.Id) is null),
            .. first.Versions.Select(
                one => !IsPlain(one) && second.FindVersion(one.Id) is { } copy && IsPlain(copy) ? copy : one),
        ];
        return versions.SequenceEqual(first.Versions) ? deciding : ToJson(first with { Versions = versions });
    }

    public static KeyVersion ToPlain(string id, byte[] material) => new(id, Plain + Convert.ToBase64String(material));

    /// <summary>Null for a version that is still sealed.</summary>
    /// <exception cref="FormatException">The version is damaged.</exception>
    public static byte[]? MaterialOf(KeyVersion version) =>
        IsPlain(version) ? Convert.FromBase64String(version.Sealed[Plain.Length..]) : null;

    public static byte[] ToJson(KmsKey key) => JsonSerializer.SerializeToUtf8Bytes(key, KmsKey.Json);

    public static KmsKey? TryParseKey(ReadOnlyMemory<byte> value)
    {
        try
        {
            return JsonSerializer.Deserialize<KmsKey>(value.Span, KmsKey.Json) is { } key
                && key.Versions.All(one => one is not null)
                    ? key
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <exception cref="IOException">The settings are unavailable, or this process cannot seal the secret.</exception>
    public async ValueTask<byte[]> ImportAsync(string name, byte[] portable, CancellationToken token) =>
        (IsBelow(name, CredentialRecord.Prefix) ? await ImportCredentialAsync(name, portable, token)
            : IsBelow(name, KmsKey.Prefix) ? await ImportKeyAsync(portable, token)
            : IsBelow(name, OutboundSecrets.Prefix)
                ? await new OutboundSecrets(settings, seal).TryImportAsync(name, portable, token)
            : name == SessionState.SettingName ? await ImportSessionsAsync(portable, token)
            : null) ?? portable;

    private static bool IsBelow(string name, string prefix) => name.StartsWith(prefix, StringComparison.Ordinal);

    private static bool IsPlain(KeyVersion version) => IsBelow(version.Sealed, Plain);

    private static byte[]? ExportCredential(string name, ReadOnlyMemory<byte> stored, SecretSeal seal) =>
        CredentialRecord.TryParse(name, stored) is { } record && seal.TryOpen(record) is { } secret
            ? (record with { SecretKey = secret, SealedSecret = null }).ToJson()
            : null;

    private static byte[]? ExportKey(ReadOnlyMemory<byte> stored, KeyRing? ring)
    {
        return TryParseKey(stored) is { } key ? ToJson(key with { Versions = [.. key.Versions.Select(Open)] }) : null;

        KeyVersion Open(KeyVersion version) =>
            key.TryOpen(version, ring) is { } material ? ToPlain(version.Id, material) : version;
    }

    private static byte[]? ExportSessions(ReadOnlyMemory<byte> stored, KeyRing? ring)
    {
        if (SessionState.Parse(stored.Span) is not { Revoked: not null } state || state.TryOpenKey(ring) is not { } key)
        {
            return null;
        }

        var revoked = new SortedDictionary<string, Revocation>(state.Revoked.ToDictionary(), StringComparer.Ordinal);
        return (state with { Key = key, SealedKey = null, Revoked = revoked }).ToJson();
    }

    private async ValueTask<byte[]?> ImportCredentialAsync(string name, byte[] portable, CancellationToken token)
    {
        if (CredentialRecord.TryParse(name, portable) is not { SealedSecret: null } record)
        {
            return null;
        }

        (CredentialRecord? stored, string? fault) = await seal.CloseAsync(record, settings, token);
        return stored?.ToJson() ?? throw new IOException(fault);
    }

    private async ValueTask<byte[]?> ImportKeyAsync(byte[] portable, CancellationToken token)
    {
        if (TryParseKey(portable) is not { } key || !key.Versions.Any(IsPlain))
        {
            return null;
        }

        try
        {
            (KeyRing ring, string id) = await new KmsKeyStore(settings, seal, time).RequireRingKeyAsync(token);
            var versions = key.Versions.Select(
                one => MaterialOf(one) is { } material ? key.Seal(one.Id, material, ring, id) : one);
            return ToJson(key with { Versions = [.. versions] });
        }
        catch (Exception fault) when (fault is KmsRefusedException or FormatException)
        {
            // Passing the key through would store its material in plaintext.
            throw new IOException($"the master key {key.Name} cannot be stored here: {fault.Message}", fault);
        }
    }

    private async ValueTask<byte[]?> ImportSessionsAsync(byte[] portable, CancellationToken token) =>
        SessionState.Parse(portable) is { Key: not null, SealedKey: null } state
            ? (await new SessionStore(settings, seal).CloseAsync(state, token)).ToJson()
            : null;
}
