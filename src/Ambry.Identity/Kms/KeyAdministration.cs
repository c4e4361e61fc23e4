using System.Security.Cryptography;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Kms;

/// <summary>
/// The life cycle of master keys. Thread safe. Methods throw <see cref="KmsRefusedException"/> for an invalid change,
/// and an IOException when a retry may succeed.
/// </summary>
internal sealed class KeyAdministration(
    KmsKeyStore store, IMetadataStore metadata, VaultTransit? vault, TimeProvider time)
{
    private const int KeysMax = 1000;

    /// <summary>Weekly rotation for nineteen years, in a setting of about 130 KB.</summary>
    private const int VersionsMax = 1000;

    private VaultTransit Vault => vault ?? throw new KmsRefusedException("this process has no vault.address");

    /// <param name="vaultKey">An existing transit key; null creates a local key.</param>
    public async ValueTask CreateAsync(string name, string? vaultKey, CancellationToken token)
    {
        if (!KeyNames.IsValid(name))
        {
            throw new KmsRefusedException($"a key's name has {KeyNames.Rule}");
        }

        if (vaultKey is not null && !VaultTransit.IsKeyName(vaultKey))
        {
            throw new KmsRefusedException($"a key's name has {KeyNames.Rule}; one in Vault may also have dots inside");
        }

        await RequireRoomAsync([name], token);
        var key = new KmsKey(name, time.GetUtcNow(), []) { VaultKey = vaultKey };
        if (vaultKey is null)
        {
            key = AddVersion(key, await store.RequireRingKeyAsync(token));
        }
        else
        {
            // A token that may encrypt but not decrypt would store objects that nobody can read.
            byte[] wrapped = await Vault.WrapAsync(vaultKey, new byte[KeyWrap.KeyBytes], [], token);
            await Vault.UnwrapAsync(vaultKey, wrapped, [], token);
        }

        await store.ChangeAsync(
            name, stored => stored is null ? key : throw new KmsRefusedException($"the key {name} exists"), token);
    }

    /// <summary>New objects use a new version; the old versions stay for reading.</summary>
    public async ValueTask RotateAsync(string name, CancellationToken token)
    {
        if (Require(name, await store.FindAsync(name, token)).VaultKey is { } vaultKey)
        {
            await Vault.RotateAsync(vaultKey, token);
            return;
        }

        var ringKey = await store.RequireRingKeyAsync(token);
        await store.ChangeAsync(name, key => AddVersion(Require(name, key), ringKey), token);
    }

    public ValueTask EnableAsync(string name, bool isEnabled, CancellationToken token) => store.ChangeAsync(
        name,
        key => Require(name, key).DeleteAt is null
            ? key! with { IsEnabled = isEnabled }
            : throw new KmsRefusedException($"the key {name} is pending deletion; cancel that first"),
        token);

    /// <summary>Reads all metadata, and refuses a key that is in use.</summary>
    public async ValueTask<DateTimeOffset> ScheduleDeletionAsync(string name, long days, CancellationToken token)
    {
        Require(name, await store.FindAsync(name, token));
        if (days is < 7 or > 30)
        {
            throw new KmsRefusedException("the waiting period is 7 to 30 days");
        }

        if (await new KeyUseScan(metadata, name).FindFirstAsync(token) is { } use)
        {
            throw new KmsRefusedException($"the key {name} is still needed by {use}");
        }

        DateTimeOffset at = time.GetUtcNow().AddDays(days);
        await store.ChangeAsync(name, key => Require(name, key) with { IsEnabled = false, DeleteAt = at }, token);
        return at;
    }

    /// <summary>Leaves the key disabled.</summary>
    public ValueTask CancelDeletionAsync(string name, CancellationToken token) => store.ChangeAsync(
        name,
        key => Require(name, key).DeleteAt is not null
            ? key! with { DeleteAt = null }
            : throw new KmsRefusedException($"the key {name} is not pending deletion"),
        token);

    /// <summary>
    /// Deletes a key whose waiting period is over. An upload may have finished after the first scan, so this scans
    /// again, and cancels the deletion of a key that is in use.
    /// </summary>
    /// <returns>Whether the key is gone.</returns>
    public async ValueTask<bool> FinishDeletionAsync(KmsKey due, CancellationToken token)
    {
        bool isUsed = await new KeyUseScan(metadata, due.Name).FindFirstAsync(token) is not null;
        await store.ChangeAsync(
            due.Name,
            key => !(key?.DeleteAt <= time.GetUtcNow()) ? key : isUsed ? key with { DeleteAt = null } : null,
            token);
        return await store.FindAsync(due.Name, token) is null;
    }

    /// <summary>Adds the keys and versions of an export. Existing keys keep their state and newest version.</summary>
    public async ValueTask ImportAsync(IReadOnlyList<KmsKey> keys, CancellationToken token)
    {
        foreach (KmsKey key in keys)
        {
            CheckImported(key);
        }

        await RequireRoomAsync(keys.Select(key => key.Name), token);
        foreach (KmsKey key in keys)
        {
            var (ring, id) = key.VaultKey is null ? await store.RequireRingKeyAsync(token) : default;
            KeyVersion[] versions = [.. key.Versions.Select(v => key.Seal(v.Id, key.TryOpen(v, ring)!, ring, id))];

            // A due deletion must not run before a rebuild has brought the objects back.
            await store.ChangeAsync(
                key.Name, stored => Merge(stored, key with { Versions = versions, DeleteAt = null }), token);
        }
    }

    private static KmsKey Merge(KmsKey? stored, KmsKey imported) =>
        stored is null ? imported
        : stored.VaultKey != imported.VaultKey ? throw new KmsRefusedException($"another key {stored.Name} exists")
        : stored with
        {
            Versions = [.. imported.Versions.Where(v => stored.FindVersion(v.Id) is null), .. stored.Versions],
        };

    private static KmsKey Require(string name, KmsKey? key) => name == IKeyService.DefaultKey
        ? throw new KmsRefusedException($"{name} is always enabled, and rotates with the key ring")
        : key ?? throw new KmsRefusedException($"there is no key {name}");

    private static KmsKey AddVersion(KmsKey key, (KeyRing Ring, string Id) ringKey)
    {
        string id;
        do
        {
            id = RandomNumberGenerator.GetHexString(2 * KeyVersion.IdBytes, lowercase: true);
        }
        while (key.FindVersion(id) is not null);

        KeyVersion version = key.Seal(id, RandomNumberGenerator.GetBytes(KeyWrap.KeyBytes), ringKey.Ring, ringKey.Id);
        return key.Versions.Count < VersionsMax
            ? key with { Versions = [.. key.Versions, version] }
            : throw new KmsRefusedException($"a key has at most {VersionsMax} versions; create another key");
    }

    private void CheckImported(KmsKey? key)
    {
        if (key is null || KeyNames.Parse(key.Name) != key.Name || key.Versions.Any(version => version is null)
            || (key.VaultKey is null
                ? key.Versions.Count is 0 or > VersionsMax
                : key.Versions.Count > 0 || !VaultTransit.IsKeyName(key.VaultKey) || !KeyNames.IsValid(key.Name)))
        {
            throw new KmsRefusedException("this is not the output of 'ambryctl kms export'");
        }

        if (key.MissingFrom(store.Ring) is [var id, ..])
        {
            throw new KmsRefusedException($"{key.Name} is damaged, or its ring key {id} is not in the key ring");
        }
    }

    private async ValueTask RequireRoomAsync(IEnumerable<string> names, CancellationToken token)
    {
        if ((await store.ListAsync(token)).Select(key => key.Name).Union(names).Count(KeyNames.IsValid) > KeysMax)
        {
            throw new KmsRefusedException($"there can be at most {KeysMax} keys");
        }
    }
}
