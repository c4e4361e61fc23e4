using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Node.Credentials;

/// <summary>A secret in the metadata store, and the ring key that seals it.</summary>
/// <param name="IsBackedUp">Whether a restore checks that the ring opens it.</param>
internal sealed record SealedSecret(string Name, string RingKeyId, bool IsBackedUp = true);

/// <summary>Lists the secrets that a key ring does not open. Stateless.</summary>
internal static class SealedSecrets
{
    private const string RebuiltSetting = "mapping/rebuilt";

    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public static async Task<IReadOnlyList<SealedSecret>> FindUnreadableAsync(
        ISystemSettings settings, KeyRing? ring, CancellationToken token)
    {
        List<SealedSecret> all = [];
        foreach (KmsKey key in (await settings.ListAsync(KmsKey.Prefix, token)).Select(KmsKey.Parse))
        {
            all.AddRange(key.MissingFrom(ring).Select(id => new SealedSecret($"the master key {key.Name}", id)));
        }

        await foreach (Setting setting in settings.ScanAsync(CredentialRecord.Prefix, token))
        {
            if (CredentialRecord.TryParse(setting.Name, setting.Value) is { SealedSecret: { } box } record)
            {
                all.Add(new SealedSecret($"the access key {record.AccessKey}", KeyRing.IdOf(box)));
            }
        }

        if (await settings.FindAsync(SessionState.SettingName, token) is { } state
            && SessionState.Parse(state).SealedKey is { } sessions)
        {
            all.Add(new SealedSecret("the key of session tokens", KeyRing.IdOf(sessions), IsBackedUp: false));
        }

        all.AddRange((await OutboundSecrets.ListSealedAsync(settings, token))
            .Select(secret => new SealedSecret($"the keys of {secret.Name}", secret.RingKeyId, IsBackedUp: false)));

        // Rebuilt objects use a default master key that is derived from the ring, and that no setting records.
        if (await settings.FindAsync(RebuiltSetting, token) is not null
            && await SealingRecord.FindAsync(settings, token) is { } sealing)
        {
            all.Add(new SealedSecret("the encrypted objects of a rebuild", sealing.KeyId, IsBackedUp: false));
        }

        return [.. all.Where(secret => ring?.Has(secret.RingKeyId) != true)];
    }
}
