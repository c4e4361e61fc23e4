using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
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
    /// <summary>How long a master key counts as present after its deletion.</summary>
    private static readonly TimeSpan CacheLife = TimeSpan.FromSeconds(5);

    private readonly KmsKeyStore _store = new(settings, seal, time);
    private readonly ConcurrentDictionary<string, (KmsKey Key, long ReadAt)> _keys = new(StringComparer.Ordinal);

    public ValueTask<byte[]> ExportAsync(string name, ReadOnlyMemory<byte> stored, CancellationToken token) =>
        new(PortableSecrets.Export(name, stored, seal));

    public ValueTask<byte[]> ImportAsync(string name, byte[] portable, CancellationToken token) =>
        new PortableSecrets(settings, seal, time).ImportAsync(name, portable, token);

    public byte[] JoinKeys(byte[] deciding, byte[] other) => PortableSecrets.JoinKeys(deciding, other);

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
        : IsBelow(setting.Name, KmsKey.Prefix)
            ? (PortableSecrets.TryParseKey(setting.Value)?.Versions is [.., var v] ? v.Id : null)
        : CredentialRecord.TryParse(setting.Name, setting.Value) is { } record ? seal.TryOpen(record)
        : null;
}
