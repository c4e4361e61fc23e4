using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Identity.Sts;
using Ambry.Metadata;
using Ambry.Metadata.Sites;

namespace Ambry.Identity.Secrets;

/// <summary>
/// Seals stored secrets that are in plaintext or under an older key with the ring's first key. Can be interrupted at
/// any point and repeated. One caller at a time.
/// </summary>
internal sealed class SecretSealing(ISystemSettings settings, SecretSeal seal)
{
    /// <summary>
    /// Concurrently changed keys are retried in the next round; needing more rounds indicates a fault.
    /// </summary>
    private const int RoundsMax = 5;

    // Sealing keeps the content that sites share, and a disk set seals before its gateway can reach the primary site.
    private readonly ISystemSettings _settings = LocalSettings.Of(settings);

    /// <summary>Whether there is nothing to do.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<bool> IsDoneAsync(CancellationToken token) =>
        await SealingRecord.FindAsync(_settings, token) is { IsClean: true } record
        && record.KeyId == seal.Ring?.FirstId;

    /// <summary>Seals all existing secrets and enables sealing for new ones.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<SealReport> RunAsync(CancellationToken token)
    {
        if (seal.Ring is not { } ring)
        {
            return SealReport.Refused("this process has no key ring: see keyRing in its configuration");
        }

        // Write the record first, so that other processes seal new secrets and the rounds terminate.
        if (await SealingRecord.FindAsync(_settings, token) is not { } present || present.KeyId != ring.FirstId)
        {
            SettingResult kept = await new SealingRecord(ring.FirstId, IsClean: false).PutAsync(_settings, token);
            if (kept.Error != MetadataError.None)
            {
                return SealReport.Refused(ServiceResult.Of(kept.Error).Fault!);
            }
        }

        await new KmsKeyStore(_settings, seal, TimeProvider.System).ResealAsync(ring, token);
        await new SessionStore(_settings, seal).ResealAsync(ring, token);
        await new OutboundSecrets(_settings, seal).ResealAsync(ring, token);
        int done = 0;
        for (int round = 0; round < RoundsMax; round++)
        {
            (int closed, int left, List<string> unreadable) = await RunRoundAsync(ring, token);
            done += closed;
            if (left == 0)
            {
                return new SealReport(ring.FirstId, done, unreadable, Fault: null);
            }
        }

        return SealReport.Refused("the metadata store does not take every change just now; try again");
    }

    /// <summary>Records that no earlier copies of the secrets remain in the files.</summary>
    public async ValueTask<bool> TryEndAsync(string keyId, CancellationToken token) =>
        (await new SealingRecord(keyId, IsClean: true).PutAsync(_settings, token)).Error == MetadataError.None;

    private async ValueTask<(int Closed, int Left, List<string> Unreadable)> RunRoundAsync(
        KeyRing ring, CancellationToken token)
    {
        int closed = 0;
        int left = 0;
        List<string> unreadable = [];
        await foreach (Setting setting in _settings.ScanAsync(CredentialRecord.Prefix, token))
        {
            if (CredentialRecord.TryParse(setting.Name, setting.Value) is not { } record
                || (record.SealedSecret is { } box && KeyRing.IdOf(box) == ring.FirstId))
            {
                continue;
            }

            if (seal.TryOpen(record) is not { } secret)
            {
                unreadable.Add(record.AccessKey);
                continue;
            }

            CredentialRecord next = SecretSeal.Seal(record with { SecretKey = secret }, ring, ring.FirstId);
            SettingResult kept = await _settings.PutAsync(next.SettingName, next.ToJson(), setting.Version, token);
            if (kept.Error == MetadataError.None)
            {
                closed++;
            }
            else
            {
                left++;
            }
        }

        return (closed, left, unreadable);
    }
}

/// <summary>The result of a sealing run.</summary>
/// <param name="Unreadable">Access keys whose secrets this key ring cannot unseal; they are left unchanged.</param>
/// <param name="Fault">Why the run did not finish; null when it did.</param>
internal sealed record SealReport(string KeyId, int Sealed, IReadOnlyList<string> Unreadable, string? Fault)
{
    public static SealReport Refused(string fault) => new("", 0, [], fault);
}
