using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>Deletes this site's copy of a bucket that the group has deleted. Stateless.</summary>
internal static class LeftOvers
{
    private const int Removals = 64;

    /// <summary>
    /// Removes the versions that a restore has brought back. Versions that the site had after the deletion exist
    /// nowhere else: they stay, and a setting keeps them through a later restore.
    /// </summary>
    public static async ValueTask<bool> TryDeleteAsync(
        SiteServices services, BucketRecord bucket, CancellationToken token)
    {
        string kept = FormattableString.Invariant($"site/kept/{bucket.Name}/{BucketKey.Of(bucket).Created}");
        var deletion =
            await services.FindAsync(BucketKey.Of(bucket).DeletionSetting, SiteJson.Default.BucketDeletion, token);
        if (await services.Sites.FindStateAsync(token) is { RestoredFrom: not null } state
            && deletion?.EmptyAt?.Contains(state.Site) != false
            && await services.Metadata.Settings.FindAsync(kept, token) is null)
        {
            // A site that was rolled back has accepted writes until it reached a peer.
            var marks = await services.FindAsync(HistoryMarks.SettingName, SiteJson.Default.HistoryMarks, token);
            var rollback = marks?.LastRollback;
            await RemoveAsync(
                services,
                bucket,
                version => !(state.RestoredFrom <= rollback?.CopiedAt && version.LastModified > rollback.WritesSince),
                token);
        }

        bool isDeleted = await new BucketSteps(services).TryDeleteAsync(bucket, token);
        await services.ChangeAsync(kept, SiteJson.Default.Nothing, _ => isDeleted ? null : new Nothing(), token);
        return isDeleted;
    }

    /// <summary>
    /// The bucket was empty at every site when it was deleted, and its tombstones went with it. Clients had therefore
    /// lifted every lock but a compliance retention, which still protects its version if it binds by this site's clock.
    /// </summary>
    private static async Task RemoveAsync(
        SiteServices services, BucketRecord bucket, Func<ObjectVersion, bool> isOld, CancellationToken token)
    {
        var old = services.Metadata.WalkVersionsAsync(bucket, VersionWalk.All, token).Where(one => isOld(one.Version!));
        await foreach (var some in old.Chunk(Removals))
        {
            await Lanes.ForEachAsync(some, Removals, async item => SiteServices.Require(
                await services.Content.MergeAsync(bucket, new ObjectKey(item.Key), TombstoneOf(item.Version!), token),
                "a tombstone"));
        }
    }

    private static Tombstone TombstoneOf(ObjectVersion version)
    {
        var stamps = VersionStamps.Of(version);
        return new Tombstone(
            version.IsNull,
            version.Number,
            version.ReferenceId,
            stamps with { Hold = stamps.Hold + 1 },
            ObjectLock.Of(version) with { LegalHold = false },
            BypassesGovernance: true);
    }
}
