using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Sites.Transport;

/// <summary>
/// Converts access keys, master keys and the session key between this site's sealed form and a portable form in
/// plaintext. A record that does not parse, and a secret that the ring does not open, pass unchanged, so that they do
/// not stop the copy of all others. Thread safe.
/// </summary>
internal sealed class SiteSecrets(IMetadataStore metadata, ISystemSettings settings, SecretSeal seal, TimeProvider time)
    : ISiteSecrets
{
    /// <summary>Takes the place of the ring key's id in a portable version of a master key.</summary>
    private const string Plain = "plain:";

    /// <summary>How long a master key counts as present after its deletion.</summary>
    private static readonly TimeSpan CacheLife = TimeSpan.FromSeconds(5);

    private readonly KmsKeyStore _store = new(settings, seal, time);
    private readonly ConcurrentDictionary<string, (KmsKey Key, long ReadAt)> _keys = new(StringComparer.Ordinal);

    public ValueTask<byte[]> ExportAsync(string name, ReadOnlyMemory<byte> stored, CancellationToken token) => new(
        (IsBelow(name, CredentialRecord.Prefix) ? ExportCredential(name, stored)
            : IsBelow(name, KmsKey.Prefix) ? ExportKey(stored)
            : name == SessionState.SettingName ? ExportSessions(stored)
            : null) ?? stored.ToArray());

    public async ValueTask<byte[]> ImportAsync(string name, byte[] portable, CancellationToken token) =>
        (IsBelow(name, CredentialRecord.Prefix) ? await ImportCredentialAsync(name, portable, token)
            : IsBelow(name, KmsKey.Prefix) ? await ImportKeyAsync(portable, token)
            : name == SessionState.SettingName ? await ImportSessionsAsync(portable, token)
            : null) ?? portable;

    /// <summary>A version that the first site cannot open is taken from the second, so no site loses it.</summary>
    public byte[] JoinKeys(byte[] deciding, byte[] other)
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

    /// <summary>A secret that no ring here opens would replace a good one, and stop this site's next start.</summary>
    public byte[]? KeepSecret(string name, byte[] deciding, byte[]? own)
    {
        if (IsBelow(name, CredentialRecord.Prefix)
            && CredentialRecord.TryParse(name, deciding) is { SealedSecret: not null } record
            && seal.TryOpen(record) is null)
        {
            return own is not null && CredentialRecord.TryParse(name, own) is { SealedSecret: null } good
                ? (record with { SecretKey = good.SecretKey, SealedSecret = null }).ToJson()
                : null;
        }

        if (name == SessionState.SettingName && SessionState.Parse(deciding) is { SealedKey: not null } state
            && state.TryOpenKey(seal.Ring) is null)
        {
            return own is not null && SessionState.Parse(own) is { Key: not null } kept
                && kept.Generation == state.Generation
                ? (state with { Key = kept.Key, SealedKey = null }).ToJson()
                : null;
        }

        return deciding;
    }

    public async ValueTask CheckSealingAsync(CancellationToken token)
    {
        try
        {
            await _store.RequireRingKeyAsync(token);
        }
        catch (KmsRefusedException refusal)
        {
            throw new SiteRefusedException($"sites exchange master keys, but {refusal.Message}");
        }
    }

    /// <summary>The site's sealed certificate is the hash key, so that a fingerprint confirms no guess.</summary>
    public async ValueTask<IReadOnlyDictionary<string, long>> ListFingerprintsAsync(CancellationToken token)
    {
        string own = await new OutboundSecrets(settings, seal).FindAsync(SiteCertificate.SecretName, token)
            ?? throw new IOException("this site has no certificate");
        byte[] key = SHA256.HashData(Encoding.UTF8.GetBytes(own));
        Dictionary<string, long> found = [];
        foreach (string prefix in (string[])[CredentialRecord.Prefix, KmsKey.Prefix, SessionState.SettingName])
        {
            foreach (Setting setting in await settings.ListAsync(prefix, token))
            {
                if (IdentifySecret(setting) is { } secret)
                {
                    byte[] hash = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{setting.Name} {secret}"));
                    found[setting.Name] = BinaryPrimitives.ReadInt64LittleEndian(hash);
                }
            }
        }

        return found;
    }

    public async ValueTask<bool> HasKeyOfAsync(ObjectVersion version, CancellationToken token)
    {
        if (TryParseEnvelope(version) is not
            { Kind: not EncryptionKind.Customer, WrappedKey.Length: >= KeyVersion.IdBytes } envelope)
        {
            return true;
        }

        (string name, long now) = (envelope.KeyName, time.GetTimestamp());
        string id = Convert.ToHexStringLower(envelope.WrappedKey, 0, KeyVersion.IdBytes);
        if ((name == IKeyService.DefaultKey && seal.Ring?.Has(id) == true)
            || (_keys.TryGetValue(name, out var known) && time.GetElapsedTime(known.ReadAt) < CacheLife
                && Has(known.Key)))
        {
            return true;
        }

        if (await _store.FindAsync(name, token) is not { } key)
        {
            _keys.TryRemove(name, out _);
            return false;
        }

        _keys[name] = (key, now);
        return Has(key);

        bool Has(KmsKey one) => one.VaultKey is not null || one.FindVersion(id) is not null;
    }

    public async ValueTask<bool> IsKeyUsedAsync(string name, CancellationToken token)
    {
        try
        {
            return await new KeyUseScan(metadata, name).FindFirstAsync(token) is not null;
        }
        catch (InvalidDataException)
        {
            // The version whose envelope does not decode may use the key.
            return true;
        }
    }

    private static bool IsBelow(string name, string prefix) => name.StartsWith(prefix, StringComparison.Ordinal);

    private static bool IsPlain(KeyVersion version) => version.Sealed.StartsWith(Plain, StringComparison.Ordinal);

    private static byte[] ToJson(KmsKey key) => JsonSerializer.SerializeToUtf8Bytes(key, KmsKey.Json);

    private static KmsKey? TryParseKey(ReadOnlyMemory<byte> value)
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

    /// <summary>No key that arrives later would open an envelope that does not decode.</summary>
    private static Envelope? TryParseEnvelope(ObjectVersion version)
    {
        try
        {
            return Envelope.Of(version.Fields);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>A master key counts by the version that encrypts new objects. One in Vault has none.</summary>
    private string? IdentifySecret(Setting setting) =>
        setting.Name == SessionState.SettingName ? SessionState.Parse(setting).TryOpenKey(seal.Ring)
        : setting.Name == KmsKey.Prefix + IKeyService.DefaultKey ? seal.Ring?.FirstId
        : IsBelow(setting.Name, KmsKey.Prefix) ? (TryParseKey(setting.Value)?.Versions is [.., var v] ? v.Id : null)
        : CredentialRecord.TryParse(setting.Name, setting.Value) is { } record ? seal.TryOpen(record)
        : null;

    private byte[]? ExportCredential(string name, ReadOnlyMemory<byte> stored) =>
        CredentialRecord.TryParse(name, stored) is { } record && seal.TryOpen(record) is { } secret
            ? (record with { SecretKey = secret, SealedSecret = null }).ToJson()
            : null;

    private byte[]? ExportKey(ReadOnlyMemory<byte> stored)
    {
        return TryParseKey(stored) is { } key ? ToJson(key with { Versions = [.. key.Versions.Select(Open)] }) : null;

        KeyVersion Open(KeyVersion version) => key.TryOpen(version, seal.Ring) is { } material
            ? version with { Sealed = Plain + Convert.ToBase64String(material) }
            : version;
    }

    private byte[]? ExportSessions(ReadOnlyMemory<byte> stored)
    {
        if (SessionState.Parse(stored.Span) is not { Revoked: not null } state
            || state.TryOpenKey(seal.Ring) is not { } key)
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
            (KeyRing ring, string id) = await _store.RequireRingKeyAsync(token);
            var versions = key.Versions.Select(one => IsPlain(one)
                ? key.Seal(one.Id, Convert.FromBase64String(one.Sealed[Plain.Length..]), ring, id)
                : one);
            return ToJson(key with { Versions = [.. versions] });
        }
        catch (Exception fault) when (fault is KmsRefusedException or FormatException)
        {
            // Passing the key through would store its material in plaintext.
            throw new IOException($"this site cannot store the master key {key.Name}: {fault.Message}", fault);
        }
    }

    private async ValueTask<byte[]?> ImportSessionsAsync(byte[] portable, CancellationToken token) =>
        SessionState.Parse(portable) is { Key: not null, SealedKey: null } state
            ? (await new SessionStore(settings, seal).CloseAsync(state, token)).ToJson()
            : null;
}
