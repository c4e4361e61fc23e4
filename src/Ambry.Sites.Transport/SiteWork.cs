using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Sites.Transport;

/// <summary>
/// The worker of a gateway's site. It also stores the keys that a single store creates at their first use, so that all
/// sites have them before a cut. One caller at a time.
/// </summary>
internal sealed class SiteWork(SiteNode site, ShardedMetadataStore metadata, SecretSeal seal, TimeProvider time)
{
    private bool _hasSessionKey;
    private bool _hasDefaultKey;

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        try
        {
            await site.RunOnceAsync(token);

            // A site's feed is on, so any other store needs no look-up.
            if (!(_hasSessionKey && _hasDefaultKey) && metadata.Feed.IsOn && await site.IsInGroupAsync(token))
            {
                _hasDefaultKey = _hasDefaultKey || await TryKeepDefaultKeyAsync(token);
                _hasSessionKey = _hasSessionKey || await TryKeepSessionKeyAsync(token);
            }
        }
        catch (IOException fault)
        {
            // The follower of the settings logs that the metadata store is unavailable.
            WorkerStatus.Fail(fault.Message);
        }

        return 0;
    }

    private async ValueTask<bool> TryKeepDefaultKeyAsync(CancellationToken token)
    {
        // A cluster has no master keys until its operator seals it.
        if (await seal.FindSealingKeyAsync(metadata.Settings, token) is not var (ring, id))
        {
            return false;
        }

        await new KmsKeyStore(metadata.Settings, seal, time).KeepDefaultAsync(ring, id, token);
        return true;
    }

    /// <summary>Any other site waits for the primary's key.</summary>
    private async ValueTask<bool> TryKeepSessionKeyAsync(CancellationToken token)
    {
        if (await site.ReadReportAsync(token) is not { NeedsPromotion: false } report || report.Primary != report.Name)
        {
            return await metadata.Settings.FindAsync(SessionState.SettingName, token) is not null;
        }

        await new SessionStore(metadata.Settings, seal).EnsureKeyAsync(token);
        return true;
    }
}
