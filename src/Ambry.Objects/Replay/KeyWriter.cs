using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Objects.Replay;

/// <summary>
/// Writes the plans of one bucket's keys into the store. A version that it adds leaves again only as a row, so it
/// releases no blob but those of the base. Thread safe for different keys.
/// </summary>
/// <param name="sharedParts">By the blob that they list.</param>
internal sealed class KeyWriter(
    ShardedMetadataStore metadata, ReplayBucket target, KeyRules rules, ILookup<BlobId, ReferenceRelease> sharedParts)
{
    private BucketRecord Bucket => target.Record!;

    /// <summary>Returns the blobs that the store has refused.</summary>
    public async Task<HashSet<BlobId>> WriteAsync(PlannedKey key, CancellationToken token)
    {
        HashSet<BlobId> refused = [];

        // A rebuild runs in a live store, and must not replace the object of a client that came too early.
        var condition = rules.BaseBucket is null ? new WriteCondition(IfNoneMatch: "*") : default;
        (ObjectVersion Version, Fate Fate)? replaced = null;
        foreach (var entry in key.Plan.Entries.Where(entry => entry.Old is not null || entry.IsAdded))
        {
            var version = entry.Old
                ?? await AddAsync(key, entry, entry.IsNull ? replaced : null, condition, token);
            if (version is null)
            {
                refused.Add(entry.Id);
                continue;
            }

            (condition, replaced) = (default, entry is { Old: null, IsNull: true } ? null : replaced);
            if (entry.IsReplaced)
            {
                replaced = (version, entry.Fate);
            }
            else if (entry.Fate != Fate.Version)
            {
                var removal = Attribute(entry.Fate, entry.RemovedAt);
                var check = new LockCheck(rules.Now, BypassesGovernance: true);
                ReplayRefusedException.ThrowIfAny(
                    (await metadata.Repeats.RemoveAsync(Bucket, key.Key, version, check, removal, token)).Error);
            }
        }

        return refused;
    }

    private Attribution? Attribute(Fate? fate, DateTimeOffset at) => fate == Fate.Row ? new(at, rules.Caller) : null;

    /// <summary>Returns null if the key has that imported version already, or an unexpected object.</summary>
    private async Task<ObjectVersion?> AddAsync(
        PlannedKey key,
        KeyEntry entry,
        (ObjectVersion Version, Fate Fate)? replaced,
        WriteCondition condition,
        CancellationToken token)
    {
        var version = Describe(entry, key.Made[entry.Id].Version!);

        // An upload that stayed open would delete the object's parts when it is aborted or expires.
        if (rules.BaseBucket is not null && version.UploadId is { } id
            && await metadata.FindUploadAsync(Bucket, key.Key, id, token) is { } upload)
        {
            version = version with { Tags = upload.Tags };
            ReplayRefusedException.ThrowIfAny(await metadata.AbortUploadAsync(Bucket, key.Key, id, token));
        }

        // With the write's own time, undo can restore a moment as before.
        var removal = Attribute(replaced?.Fate, new[] { version.LastModified, entry.Blob!.CreatedAt }.Max());
        var result = version.IsImported
            ? await metadata.Repeats.InsertAsync(Bucket, key.Key, version, replaced?.Version, removal, token)
            : await metadata.Repeats.CommitAsync(Bucket, key.Key, version, condition, removal, token);
        if (result.Error is MetadataError.PreconditionFailed or MetadataError.Locked)
        {
            return null;
        }

        ReplayRefusedException.ThrowIfAny(result.Error);

        // These come before the version becomes a row, whose release would delete the shared content.
        foreach (var part in sharedParts[entry.Id])
        {
            ReplayRefusedException.ThrowIfAny(
                await metadata.AddReferenceAsync(Bucket, key.Key, result.Version!, part.ReferenceId, token));
        }

        return result.Version;
    }

    private ObjectVersion Describe(KeyEntry entry, ObjectVersion version)
    {
        version = version with { IsNull = entry.Blob!.IsImported ? entry.Blob.IsNull : entry.IsNull };
        if (entry.GoesBelow)
        {
            version = version with
            {
                Number = VersionOrder.ImportedAt(version.LastModified)
                    + BitConverter.ToUInt16(version.ReferenceId.ToByteArray()),
                Fields = version.Fields.With(VersionFields.SourceId, Encoding.UTF8.GetBytes($"{version.ReferenceId}")),
            };
        }

        // A removal shows that the lock had ended, or was bypassed.
        if (entry.Fate != Fate.Version || !rules.HasLock)
        {
            return version with { Fields = version.Fields.With(VersionFields.Lock, null) };
        }

        // The blob has the lock as first written. A hold stands in for any that was extended or added since. The
        // bucket's default may have been set while the content was uploaded, but an import does not apply it.
        var retention = ObjectLock.Of(version).Retention
            ?? (version.IsImported ? null : BucketLock.Of(Bucket)?.RetentionFrom(entry.Blob.CreatedAt));
        return version with { Fields = new ObjectLock(retention, LegalHold: true).AddTo(version.Fields) };
    }
}
