using Ambry.Metadata;
using Ambry.Objects;
using static Ambry.Testing.Simulation.SimSession;

namespace Ambry.Testing.Simulation;

/// <content>Versions behind the current ones.</content>
internal sealed partial class SimClient
{
    /// <summary>Before anything may stop.</summary>
    private async Task KeepVersionsAsync()
    {
        var set = await world.Objects.SetBucketSettingAsync(
            SimVersions.Bucket, BucketSettingNames.Versioning, BucketSettings.ToBytes(
                VersioningMode.Enabled), _session.Token);
        SimModel.Demand(set.Error == ObjectError.None, $"enabling versioning answers {set.Error}");
        set = await world.Objects.SetBucketSettingAsync(
            SimVersions.Bucket, BucketSettings.ObjectLock, default(BucketLock).Encode(), _session.Token);
        SimModel.Demand(set.Error == ObjectError.None, $"enabling object lock answers {set.Error}");
    }

    /// <summary>
    /// Only versions that had a newer one when they were listed are ever deleted, so the current one never is: names
    /// keep the meaning that the last write gave them.
    /// </summary>
    private async Task DeleteOlderVersionAsync()
    {
        var request = new VersionListQuery(default, default, default, null, 1000);
        var listed = await _session.CallAsync(
            "list versions", () => world.Objects.ListVersionsAsync(SimVersions.Bucket, request, _session.Token));
        var older = listed.Value?.Items.Where(item => !item.IsLatest).Select(SimVersions.Locate).ToList();
        if (older is { Count: > 0 })
        {
            var version = _session.Pick(older);
            await (random.Next(2) == 0 ? LockAsync(version) : Task.CompletedTask);
            await DeleteVersionAsync(version);
        }
    }

    private async Task DeleteVersionAsync(StoredObject version)
    {
        model.Versions.BeginDeletion(version);
        var answer = await _session.CallAsync(
            $"delete a version of {version.Version.ETag}",
            () => world.Objects.DeleteObjectAsync(
                version.Path, new DeleteObjectRequest(Owner, version.VersionId, default), _session.Token));
        if (!answer.IsAnswer || answer.Error == ObjectError.Locked)
        {
            return;
        }

        SimModel.Demand(
            answer.Error is ObjectError.None or ObjectError.NoSuchVersion,
            $"deleting a version of {version.Version.ETag} answers {answer.Error}");
        model.Versions.EndDeletion(version);
    }

    private async Task LockAsync(StoredObject version)
    {
        int kind = random.Next(3);
        var change = kind == 0
            ? new ObjectLock(LegalHold: true)
            : new ObjectLock(new Retention(kind == 1, version.Version.LastModified + SimVersions.RetentionPeriod));
        var answer = await _session.CallAsync(
            $"lock a version of {version.Version.ETag}",
            () => world.Objects.SetLockAsync(version, change, bypassesGovernance: false, _session.Token));
        if (answer is { IsAnswer: true, Error: ObjectError.None })
        {
            model.Versions.NoteLocked(version);
            await (change.Retention is { IsCompliance: true } ? TryBypassAsync(version) : Task.CompletedTask);
        }
    }

    private async Task TryBypassAsync(StoredObject version)
    {
        var deletion = new DeleteObjectRequest(Owner, version.VersionId, default) { BypassesGovernance = true };
        var answer = await _session.CallAsync(
            $"bypass the lock of {version.Version.ETag}",
            () => random.Next(2) == 0
                ? world.Objects.DeleteObjectAsync(version.Path, deletion, _session.Token)
                : world.Objects.SetLockAsync(version, new(Retention: null), bypassesGovernance: true, _session.Token));
        SimModel.Demand(
            !answer.IsAnswer || answer.Error == ObjectError.Locked, $"bypassing compliance answers {answer.Error}");
    }

    /// <summary>For the final clean-up, when nothing stops any more and all retentions have ended.</summary>
    private async Task UnlockAsync(StoredObject version)
    {
        model.Versions.NoteUnlocked(version);
        if (ObjectLock.Of(version.Version).Protects(default))
        {
            await world.Objects.SetLockAsync(version, new(LegalHold: false), bypassesGovernance: false, default);
        }
    }
}
