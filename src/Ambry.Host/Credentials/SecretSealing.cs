using Ambry.Metadata;

namespace Ambry.Host.Credentials;

/// <summary>
/// Seals the secrets that are in the mapping as they are, or with an older key, with the first key of this process's
/// ring. May be stopped at any moment and repeated. One caller at a time.
/// </summary>
internal sealed class SecretSealing(ISystemSettings settings, SecretSeal seal)
{
    /// <summary>Keys that somebody changes meanwhile are taken up again; more rounds mean that something is wrong.
    /// </summary>
    private const int RoundsMax = 5;

    /// <summary>Whether there is nothing to do.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<bool> IsDoneAsync(CancellationToken token) =>
        await SealingRecord.FindAsync(settings, token) is { IsClean: true } record
        && record.KeyId == seal.Ring?.FirstId;

    /// <summary>Seals all of them, and every new one from now on.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<SealReport> RunAsync(CancellationToken token)
    {
        if (seal.Ring is not { } ring)
        {
            return SealReport.Refused("this process has no key ring: see keyRing in its configuration");
        }

        // First: what others write from now on is sealed too, so that a round finds the last ones.
        if (await SealingRecord.FindAsync(settings, token) is not { } present || present.KeyId != ring.FirstId)
        {
            SettingResult kept = await new SealingRecord(ring.FirstId, IsClean: false).PutAsync(settings, token);
            if (kept.Error != MetadataError.None)
            {
                return SealReport.Refused(ServiceResult.Of(kept.Error).Fault!);
            }
        }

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

    /// <summary>Says that nothing of what was written before is left in files.</summary>
    public async ValueTask<bool> TryEndAsync(string keyId, CancellationToken token) =>
        (await new SealingRecord(keyId, IsClean: true).PutAsync(settings, token)).Error == MetadataError.None;

    private async ValueTask<(int Closed, int Left, List<string> Unreadable)> RunRoundAsync(
        KeyRing ring, CancellationToken token)
    {
        int closed = 0;
        int left = 0;
        List<string> unreadable = [];
        foreach (Setting setting in await settings.ListAsync(CredentialRecord.Prefix, token))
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
            SettingResult kept = await settings.PutAsync(next.SettingName, next.ToJson(), setting.Version, token);
            _ = kept.Error == MetadataError.None ? closed++ : left++;
        }

        return (closed, left, unreadable);
    }
}

/// <summary>What was sealed.</summary>
/// <param name="Unreadable">Access keys whose secrets this process's ring does not open; they stay as they are.</param>
/// <param name="Fault">Why it did not come to an end; null when it did.</param>
internal sealed record SealReport(string KeyId, int Sealed, IReadOnlyList<string> Unreadable, string? Fault)
{
    public static SealReport Refused(string fault) => new("", 0, [], fault);
}
