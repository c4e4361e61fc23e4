using System.Buffers.Binary;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.State;

/// <summary>
/// The versions of one key. A key with any version has a current one, which is the newest. At most one is the null
/// version; a pointer identifies it when it is not current. A version is stored under one state key at a time and moves
/// only between current and older. Only this type writes versions: each of its changing methods is one change that
/// a client can see. At a site, every removal but the replacement of a null version leaves a tombstone. Stateless.
/// </summary>
internal static class VersionChain
{
    /// <summary>The version and whether it is the current one; null when there is none.</summary>
    public static async ValueTask<(ObjectVersion Version, bool IsCurrent)?> FindAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, VersionRef selector, CancellationToken token)
    {
        if (await context.FindCurrentAsync(bucket, key, token) is not { } current)
        {
            return null;
        }

        if (selector.Matches(current))
        {
            return (current, true);
        }

        var number = selector.Number ?? await FindNullAsync(context, bucket, key, token);
        return number is { } older
            && await context.FindOlderAsync(bucket, key, older, token) is { } version
            && selector.Matches(version)
            ? (version, false)
            : null;
    }

    /// <summary>
    /// Makes a version current. With versioning enabled, all other versions stay. Otherwise the new one is the null
    /// version, and the previous null version releases its blob.
    /// </summary>
    public static async ValueTask<ObjectVersion> InstallAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectVersion? current,
        VersioningMode mode,
        CancellationToken token)
    {
        // A lock proves that versioning is enabled, although a caller with a stale bucket record may not know it.
        bool isNull = mode != VersioningMode.Enabled && !ObjectLock.IsOn(version) && !ObjectLock.IsOn(current);
        if (isNull && current is { IsNull: false })
        {
            isNull = !ObjectLock.IsOn((await FindAsync(context, bucket, key, VersionRef.Null, token))?.Version);
        }

        ulong number = await context.NextNumberAsync(bucket, key, current, token);
        var installed = AsWrittenHere(context, version, number, isNull);
        var displaced = current;
        if (current is not null && !(installed.IsNull && current.IsNull))
        {
            displaced = installed.IsNull ? await RemoveOlderNullAsync(context, bucket, key, token) : null;
            Keep(context, bucket, key, current);
        }

        Set(context, StateKeys.Object(bucket, key), installed, current);
        context.RecordVersion(RecordKind.Added, bucket, key, installed, replaced: displaced is not null);
        if (displaced is not null)
        {
            await TrashCommands.KeepAsync(context, bucket, key, displaced, installed, token);
        }

        return installed;
    }

    /// <summary>Finds an imported version by its id at the source; null when there is none.</summary>
    public static async ValueTask<(ObjectVersion Version, bool IsCurrent)?> FindImportedAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, string sourceId, CancellationToken token) =>
        await context.Writes.GetAsync(StateKeys.SourceId(bucket, key, sourceId), token) is { } pointer
            ? await FindAsync(context, bucket, key, new VersionRef(StoredValues.Counter(pointer)), token)
            : null;

    public static async ValueTask<bool> HasNumberAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ulong number, CancellationToken token) =>
        await context.FindCurrentAsync(bucket, key, token) is { } current
        && (current.Number == number || await context.FindOlderAsync(bucket, key, number, token) is not null);

    /// <summary>Adds an imported or merged version at the place of its number, which must be free.</summary>
    /// <param name="replaced">The null version that a null version replaces.</param>
    public static async ValueTask InsertAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        (ObjectVersion Version, bool IsCurrent)? replaced,
        CancellationToken token)
    {
        if (replaced is var (old, isCurrent))
        {
            await DetachAsync(context, bucket, key, old, isCurrent, token);
            await TrashCommands.KeepAsync(context, bucket, key, old, version, token);
        }

        version = context.Attribution is { } arrival ? InstallTime.Set(version, arrival.At) : version;
        await PlaceAsync(context, bucket, key, version, replaced is not null, token);
    }

    /// <summary>Adds a version unchanged at the place of its number, which must be free.</summary>
    public static async ValueTask PlaceAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        bool hasReplaced,
        CancellationToken token)
    {
        var current = await context.FindCurrentAsync(bucket, key, token);
        if (current is not null && VersionOrder.IsNewer(current.Number, version.Number))
        {
            Keep(context, bucket, key, version);
        }
        else
        {
            if (current is not null)
            {
                Keep(context, bucket, key, current);
            }

            Set(context, StateKeys.Object(bucket, key), version, current);
        }

        if (version.SourceId is { } id)
        {
            context.Writes.ChangeVersionRow(StateKeys.SourceId(bucket, key, id), PointerTo(version));
        }

        context.RecordVersion(RecordKind.Added, bucket, key, version, hasReplaced);
    }

    /// <summary>Removes a version unless it is locked. If it was current, the next newest becomes current.</summary>
    public static async ValueTask<bool> TryRemoveAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        bool isCurrent,
        LockCheck check,
        CancellationToken token)
    {
        if (ObjectLock.Of(version).Protects(check))
        {
            return false;
        }

        var tombstone = context.Site is null ? null : Tombstone.Of(version, check.BypassesGovernance);
        await RemoveAsync(context, bucket, key, version, isCurrent, tombstone, successor: null, token);
        return true;
    }

    /// <summary>Removes a version whose lock the caller has checked.</summary>
    /// <param name="tombstone">Null unless the shard belongs to a site.</param>
    public static async ValueTask RemoveAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        bool isCurrent,
        Tombstone? tombstone,
        ObjectVersion? successor,
        CancellationToken token)
    {
        await DetachAsync(context, bucket, key, version, isCurrent, token);
        await TrashCommands.KeepAsync(context, bucket, key, version, successor, token);
        context.RecordVersion(RecordKind.Removed, bucket, key, version);
        if (tombstone is not null)
        {
            await TombstoneTable.KeepAsync(context, bucket, key, tombstone, token);
        }
    }

    /// <summary>Replaces or removes the only version of a key, which is an unlocked null version.</summary>
    /// <param name="version">Null removes the key.</param>
    /// <param name="releases">False if the new version has taken over the old one's content.</param>
    /// <param name="isRenamed">Whether the removed key's content has got another key.</param>
    /// <returns>The installed version, if any.</returns>
    public static async ValueTask<ObjectVersion?> ExchangeAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion? version,
        ObjectVersion current,
        bool releases,
        bool isRenamed,
        CancellationToken token)
    {
        var installed = version is null
            ? null
            : AsWrittenHere(context, version, await context.NextNumberAsync(bucket, key, current, token), isNull: true);
        if (installed is null)
        {
            Remove(context, StateKeys.Object(bucket, key), current);
            context.RecordVersion(RecordKind.Removed, bucket, key, current);
            if (context.Site is not null)
            {
                await TombstoneTable.KeepAsync(context, bucket, key, Tombstone.Of(current, false), token);
            }
        }
        else
        {
            if (!releases && context.Attribution is not null)
            {
                // No row keeps the shorter object, so the longer one stands for it at earlier moments.
                installed = InstallTime.Set(installed, InstallTime.Of(current));
            }

            Set(context, StateKeys.Object(bucket, key), installed, current);
            context.RecordVersion(RecordKind.Added, bucket, key, installed, replaced: true);
        }

        if (releases)
        {
            await TrashCommands.KeepAsync(context, bucket, key, current, isRenamed ? current : installed, token);
        }

        return installed;
    }

    /// <summary>Rewrites a version in place.</summary>
    /// <param name="part">None makes no record.</param>
    public static void Update(
        ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion version, bool isCurrent, VersionPart part)
    {
        byte[] at = isCurrent
            ? StateKeys.Object(bucket, key)
            : StateKeys.Older(bucket, key, version.Number);
        context.Writes.ChangeVersionRow(at, VersionCodec.Encode(version));
        if (part != VersionPart.None)
        {
            context.RecordVersion(RecordKind.Updated, bucket, key, version, part: part);
        }
    }

    /// <param name="current">The current selector's number, which exceeds all others. The scan starts there and so
    /// skips
    /// the range of newer, deleted versions.</param>
    public static async ValueTask<ObjectVersion?> FindNewestOlderAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ulong current, CancellationToken token)
    {
        var found = await context.Writes.ScanAsync(
            StateKeys.Older(bucket, key, current), StateKeys.OlderEnd(bucket, key), limit: 1, token);
        return found.Count == 0 ? null : StoredValues.Version(found[0].Value);
    }

    /// <summary>Renames and appends copy the fields of a version that may be imported, replicated or stamped.</summary>
    public static ObjectVersion AsWrittenHere(
        ApplyContext context, ObjectVersion version, ulong number, bool isNull)
    {
        var written = version with
        {
            Number = number,
            IsNull = isNull,
            Fields = version.Fields.With(VersionFields.SourceId, null).With(VersionFields.Stamps, null)
                .With(VersionFields.Replication, ReplicationState.FirstField(context.Change?.Origin.Cause)),
        };
        return context.Attribution is { } write ? InstallTime.Note(written, write.At) : written;
    }

    /// <summary>Takes a version out of the chain, without a record. The caller passes its reference on.</summary>
    private static async ValueTask DetachAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        bool isCurrent,
        CancellationToken token)
    {
        if (isCurrent)
        {
            Remove(context, StateKeys.Object(bucket, key), version);
            if (await FindNewestOlderAsync(context, bucket, key, version.Number, token) is { } next)
            {
                RemoveOlder(context, bucket, key, next);
                Set(context, StateKeys.Object(bucket, key), next, replaced: null);
            }
        }
        else
        {
            RemoveOlder(context, bucket, key, version);
        }

        if (version.SourceId is { } id)
        {
            context.Writes.ChangeVersionRow(StateKeys.SourceId(bucket, key, id), null);
        }
    }

    /// <param name="replaced">The version that the state key holds so far.</param>
    private static void Set(ApplyContext context, byte[] stateKey, ObjectVersion version, ObjectVersion? replaced)
    {
        context.Writes.ChangeVersionRow(stateKey, VersionCodec.Encode(version));
        context.Counters?.Report(stateKey, Usage.Of(version) - (replaced is null ? default : Usage.Of(replaced)));
    }

    private static void Remove(ApplyContext context, byte[] stateKey, ObjectVersion version)
    {
        context.Writes.ChangeVersionRow(stateKey, null);
        context.Counters?.Report(stateKey, -Usage.Of(version));
    }

    private static void Keep(ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion current)
    {
        Set(context, StateKeys.Older(bucket, key, current.Number), current, replaced: null);
        if (current.IsNull)
        {
            context.Writes.ChangeVersionRow(StateKeys.OlderNull(bucket, key), PointerTo(current));
        }
    }

    private static byte[] PointerTo(ObjectVersion version)
    {
        byte[] pointer = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(pointer, version.Number);
        return pointer;
    }

    private static void RemoveOlder(ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion version)
    {
        Remove(context, StateKeys.Older(bucket, key, version.Number), version);
        if (version.IsNull)
        {
            context.Writes.ChangeVersionRow(StateKeys.OlderNull(bucket, key), null);
        }
    }

    private static async ValueTask<ObjectVersion?> RemoveOlderNullAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, CancellationToken token)
    {
        if (await FindNullAsync(context, bucket, key, token) is not { } number
            || await context.FindOlderAsync(bucket, key, number, token) is not { } version)
        {
            return null;
        }

        RemoveOlder(context, bucket, key, version);
        return version;
    }

    private static async ValueTask<ulong?> FindNullAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, CancellationToken token) =>
        await context.Writes.GetAsync(StateKeys.OlderNull(bucket, key), token) is { } bytes
            ? StoredValues.Counter(bytes)
            : null;
}
