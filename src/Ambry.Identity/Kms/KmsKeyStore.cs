using System.Text.Json;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Kms;

/// <summary>
/// Keeps master keys in the settings, sealed by the key ring. Thread safe. Methods throw an IOException while the
/// settings are unavailable.
/// </summary>
/// <remarks>
/// Each version of the default key is derived from a ring key and has its id. The ring alone thus opens SSE-S3 objects
/// after a loss of the metadata, and the stored copy opens them after that ring key is retired.
/// </remarks>
internal sealed class KmsKeyStore(ISystemSettings settings, SecretSeal seal, TimeProvider time)
{
    public KeyRing? Ring => seal.Ring;

    public static byte[] DeriveDefault(KeyRing ring, string id) => ring.DeriveKey(id, "objects");

    public async ValueTask<KmsKey?> FindAsync(string name, CancellationToken token) =>
        await settings.FindAsync(KmsKey.Prefix + name, token) is { } setting ? KmsKey.Parse(setting) : null;

    public async ValueTask<IReadOnlyList<KmsKey>> ListAsync(CancellationToken token) =>
        [.. (await settings.ListAsync(KmsKey.Prefix, token)).Select(KmsKey.Parse)];

    /// <summary>The ring key for new secrets. In a cluster, the operator has confirmed that all have it.</summary>
    /// <exception cref="KmsRefusedException">There is none.</exception>
    public async ValueTask<(KeyRing Ring, string Id)> RequireRingKeyAsync(CancellationToken token)
    {
        KeyRing? ring = seal.Ring;
        string? id = seal.IsAlone ? ring?.FirstId : (await SealingRecord.FindAsync(settings, token))?.KeyId;
        return ring is not null && id is not null && ring.Has(id)
            ? (ring, id)
            : throw new KmsRefusedException(
                "encryption is not set up: give every process the same keyRing, then run 'ambryctl credential seal'");
    }

    /// <summary>Changes a key atomically. Null stands for an absent key, before and after.</summary>
    public async ValueTask ChangeAsync(string name, Func<KmsKey?, KmsKey?> change, CancellationToken token)
    {
        MetadataError error = await settings.UpdateAsync(
            KmsKey.Prefix + name,
            setting =>
            {
                KmsKey? before = setting is null ? null : KmsKey.Parse(setting);
                KmsKey? after = change(before);
                if (ReferenceEquals(before, after))
                {
                    return setting?.Value.ToArray();
                }

                return after is null ? null : JsonSerializer.SerializeToUtf8Bytes(after, KmsKey.Json);
            },
            token);
        if (error != MetadataError.None)
        {
            throw new IOException($"The key {name} cannot be stored now ({error}); try again.");
        }
    }

    /// <summary>Stores the default key's version for a ring key, unless it is stored already.</summary>
    public ValueTask KeepDefaultAsync(KeyRing ring, string id, CancellationToken token) => ChangeAsync(
        IKeyService.DefaultKey,
        stored =>
        {
            KmsKey key = stored ?? new KmsKey(IKeyService.DefaultKey, time.GetUtcNow(), []);
            return key.FindVersion(id) is null
                ? key with { Versions = [.. key.Versions, key.Seal(id, DeriveDefault(ring, id), ring, id)] }
                : key;
        },
        token);

    /// <summary>Seals every version that the ring opens with its first key, so that the others can retire.</summary>
    public async ValueTask ResealAsync(KeyRing ring, CancellationToken token)
    {
        // After a rebuild, objects use versions that no setting records.
        foreach (string id in ring.Ids.Where(id => id != ring.FirstId))
        {
            await KeepDefaultAsync(ring, id, token);
        }

        foreach (KmsKey listed in await ListAsync(token))
        {
            await ChangeAsync(
                listed.Name,
                key => key is null ? null : key with { Versions = [.. key.Versions.Select(v => Reseal(key, v))] },
                token);
        }

        KeyVersion Reseal(KmsKey key, KeyVersion version) =>
            key.TryOpen(version, ring) is { } material ? key.Seal(version.Id, material, ring, ring.FirstId) : version;
    }

    /// <summary>Refuses a new ring that would lose a master key which the present ring opens.</summary>
    public async ValueTask CheckRingAsync(KeyRing next, CancellationToken token)
    {
        if (Ring is not { } present || present.Ids.All(next.Has))
        {
            return;
        }

        foreach (KmsKey key in await ListAsync(token))
        {
            if (key.MissingFrom(next).FirstOrDefault(present.Has) is { } id)
            {
                throw new IOException(
                    $"The new key ring lacks key {id}, which seals the master key {key.Name}. Put it back before the "
                    + "next restart, and run 'ambryctl credential seal' before removing it.");
            }
        }
    }
}
