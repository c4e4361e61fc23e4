using Ambry.Backup.Settings;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Kms;
using Ambry.Metadata;

namespace Ambry.Backup.Restore;

/// <summary>Whether this store can decrypt a version of a backup.</summary>
internal enum KeyAccess
{
    /// <summary>Also for plaintext, and for a key that the customer or Vault has.</summary>
    Present,

    /// <summary>Only the backup has the master key.</summary>
    InBackup,

    /// <summary>The master key was disabled at the backup, and would join an enabled key of its name.</summary>
    Disabled,

    Lost,
}

/// <summary>
/// Checks that the data key of each restored version opens here. One caller at a time; a fault is an IOException.
/// </summary>
/// <param name="adds">Adds the master keys that only the backup has; null leaves them out.</param>
internal sealed class MasterKeyCheck(KmsKeyStore store, SavedState saved, StateInstaller? adds)
{
    private readonly Dictionary<(string Name, string Id), (bool IsInVault, byte[]? Material)> _known = [];

    public async ValueTask<KeyAccess> FindAsync(ObjectVersion version, CancellationToken token)
    {
        if (Envelope.Of(version.Fields) is not { Kind: not EncryptionKind.Customer } envelope)
        {
            return KeyAccess.Present;
        }

        // Vault's ciphertext has no id, but begins alike for all objects.
        string id = Convert.ToHexStringLower([.. envelope.WrappedKey.Take(KeyVersion.IdBytes)]);
        if (!_known.TryGetValue((envelope.KeyName, id), out var key))
        {
            key = await ReadAsync(envelope.KeyName, id, token);
            if (key is (false, null) && adds is not null)
            {
                if (saved.FindMasterKey(envelope.KeyName) is { IsEnabled: false } or { DeleteAt: not null }
                    && await store.FindAsync(envelope.KeyName, token) is { IsEnabled: true })
                {
                    return KeyAccess.Disabled;
                }

                await adds.AddKeyAsync(envelope.KeyName, token);
                key = await ReadAsync(envelope.KeyName, id, token);
            }

            _known[(envelope.KeyName, id)] = key;
        }

        return key.IsInVault || (key.Material is { } material && SavedState.TryUnwrap(material, envelope) is not null)
            ? KeyAccess.Present
            : adds is null && (saved.TryOpenDataKey(envelope) is not null || FindVaultKey(envelope.KeyName) is not null)
                ? KeyAccess.InBackup
            : KeyAccess.Lost;
    }

    private string? FindVaultKey(string name) => saved.FindMasterKey(name)?.VaultKey;

    private async Task<(bool IsInVault, byte[]? Material)> ReadAsync(string name, string id, CancellationToken token)
    {
        if (name == IKeyService.DefaultKey && store.Ring is { } ring && ring.Has(id))
        {
            return (false, KmsKeyStore.DeriveDefault(ring, id));
        }

        KmsKey? key = await store.FindAsync(name, token);
        return key?.VaultKey is { } inVault
            ? (inVault == FindVaultKey(name), null)
            : (false, key?.FindVersion(id) is { } version ? key.TryOpen(version, store.Ring) : null);
    }
}
