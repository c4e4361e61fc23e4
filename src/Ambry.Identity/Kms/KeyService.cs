using System.Collections.Concurrent;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Secrets;
using Ambry.S3.Errors;

namespace Ambry.Identity.Kms;

/// <summary>Wraps data keys with local master keys or in Vault. Caches only keys that exist. Thread safe.</summary>
/// <param name="vault">Null when none is configured.</param>
internal sealed class KeyService(KmsKeyStore store, VaultTransit? vault, TimeProvider time) : IKeyService
{
    /// <summary>How long a gateway may use a key after it was disabled or rotated.</summary>
    public static readonly TimeSpan CacheLife = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (KmsKey Key, long ReadAt)> _keys = new(StringComparer.Ordinal);
    private volatile DefaultVersion? _default;

    private VaultTransit Vault => vault
        ?? throw new S3Exception(KmsErrors.InvalidState, "The key is in Vault, but vault.address is not set.");

    public async ValueTask<byte[]> WrapAsync(string keyName, byte[] dataKey, byte[] context, CancellationToken token)
    {
        if (keyName == IKeyService.DefaultKey)
        {
            DefaultVersion current = await FindDefaultAsync(token);
            return Wrap(current.Id, current.Material);
        }

        KmsKey key = await RequireAsync(keyName, isCacheAllowed: true, token);
        return key.VaultKey is { } name
            ? await Vault.WrapAsync(name, dataKey, context, token)
            : Wrap(key.Versions[^1].Id, Open(key, key.Versions[^1].Id));

        byte[] Wrap(string id, byte[] material) =>
            [.. Convert.FromHexString(id), .. KeyWrap.Wrap(material, dataKey, context)];
    }

    public async ValueTask<byte[]> UnwrapAsync(string keyName, byte[] wrapped, byte[] context, CancellationToken token)
    {
        string id = Convert.ToHexStringLower(wrapped, 0, KeyVersion.IdBytes);
        if (keyName == IKeyService.DefaultKey && store.Ring is { } ring && ring.Has(id))
        {
            return Unwrap(KmsKeyStore.DeriveDefault(ring, id));
        }

        KmsKey key = await RequireAsync(keyName, isCacheAllowed: true, token);
        if (key.VaultKey is { } name)
        {
            return await Vault.UnwrapAsync(name, wrapped, context, token);
        }

        // Another gateway may already write with a newer version.
        if (key.FindVersion(id) is null)
        {
            key = await RequireAsync(keyName, isCacheAllowed: false, token);
        }

        return Unwrap(Open(key, id));

        byte[] Unwrap(byte[] material) => KeyWrap.TryUnwrap(material, wrapped.AsSpan(KeyVersion.IdBytes), context)
            ?? throw new InvalidDataException("The encryption envelope of an object fails authentication.");
    }

    /// <summary>Makes this process see a change at once.</summary>
    public void Invalidate() => _keys.Clear();

    private byte[] Open(KmsKey key, string id)
    {
        KeyVersion? version = key.FindVersion(id);
        return (version is null ? null : key.TryOpen(version, store.Ring)) ?? throw new S3Exception(
            KmsErrors.InvalidState,
            $"Version {id} of the key {key.Name} is lost: " + (version is null && key.Name != IKeyService.DefaultKey
                ? "the operator must import it."
                : $"the operator must put key {KeyRing.IdOf(version?.Sealed ?? id)} back into the key ring."));
    }

    private async ValueTask<KmsKey> RequireAsync(string name, bool isCacheAllowed, CancellationToken token)
    {
        if (!isCacheAllowed || !_keys.TryGetValue(name, out var entry)
            || time.GetElapsedTime(entry.ReadAt) >= CacheLife)
        {
            long now = time.GetTimestamp();
            if (await store.FindAsync(name, token) is not { } key)
            {
                _keys.TryRemove(name, out _);
                return name == IKeyService.DefaultKey
                    ? new KmsKey(name, default, [])
                    : throw new S3Exception(KmsErrors.NotFound, $"The key {name} does not exist.");
            }

            _keys[name] = entry = (key, now);
        }

        return entry.Key switch
        {
            { DeleteAt: not null } =>
                throw new S3Exception(KmsErrors.InvalidState, $"The key {name} is pending deletion."),
            { IsEnabled: false } => throw new S3Exception(KmsErrors.Disabled, $"The key {name} is disabled."),
            _ => entry.Key,
        };
    }

    /// <summary>A version is stored before it wraps its first data key.</summary>
    private async ValueTask<DefaultVersion> FindDefaultAsync(CancellationToken token)
    {
        if (_default is { } known && time.GetElapsedTime(known.ReadAt) < CacheLife)
        {
            return known;
        }

        try
        {
            long now = time.GetTimestamp();
            (KeyRing ring, string id) = await store.RequireRingKeyAsync(token);
            await store.KeepDefaultAsync(ring, id, token);
            return _default = new DefaultVersion(id, KmsKeyStore.DeriveDefault(ring, id), now);
        }
        catch (KmsRefusedException refusal)
        {
            throw new S3Exception(S3Errors.NotImplemented, $"Server-side {refusal.Message}.");
        }
    }

    private sealed record DefaultVersion(string Id, byte[] Material, long ReadAt);
}
