using System.Buffers.Binary;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.State;

/// <summary>
/// The versions of one key. A key with any version has a current one, which is the newest. At most one is the null
/// version; a pointer identifies it when it is not current. A version is stored under one state key at a time and moves
/// only between current and older. Stateless.
/// </summary>
internal static class VersionChain
{
    /// <summary>The version and whether it is the current one; null when there is none.</summary>
    public static async ValueTask<(ObjectVersion Entry, bool IsCurrent)?> FindAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, VersionRef version, CancellationToken token)
    {
        if (await context.FindEntryAsync(bucket, key, token) is not { } current)
        {
            return null;
        }

        if (version.Matches(current))
        {
            return (current, true);
        }

        var number = version.Number ?? await FindNullAsync(context, bucket, key, token);
        return number is { } older
            && await context.FindOlderAsync(bucket, key, older, token) is { } entry
            && version.Matches(entry)
            ? (entry, false)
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
        ObjectVersion entry,
        ObjectVersion? current,
        VersioningMode mode,
        CancellationToken token)
    {
        var installed = entry with { Version = context.Version, IsNull = mode != VersioningMode.Enabled };
        var displaced = current;
        if (current is not null && !(installed.IsNull && current.IsNull))
        {
            displaced = installed.IsNull ? await RemoveOlderNullAsync(context, bucket, key, token) : null;
            Keep(context, bucket, key, current);
        }

        context.Writes.Set(StateKeys.Object(bucket, key), VersionCodec.Encode(installed));
        if (displaced is not null)
        {
            await context.ReleaseAsync(displaced, token);
        }

        return installed;
    }

    /// <summary>Removes a version. If it was current, the next newest becomes current.</summary>
    public static async ValueTask RemoveAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion entry,
        bool isCurrent,
        CancellationToken token)
    {
        if (isCurrent)
        {
            context.Writes.Remove(StateKeys.Object(bucket, key));
            if (await FindNewestOlderAsync(context, bucket, key, entry.Version, token) is { } next)
            {
                RemoveOlder(context, bucket, key, next);
                context.Writes.Set(StateKeys.Object(bucket, key), VersionCodec.Encode(next));
            }
        }
        else
        {
            RemoveOlder(context, bucket, key, entry);
        }

        await context.ReleaseAsync(entry, token);
    }

    /// <summary>Rewrites a version in place.</summary>
    public static void Update(ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion entry, bool isCurrent)
    {
        byte[] at = isCurrent
            ? StateKeys.Object(bucket, key)
            : StateKeys.Older(bucket, key, entry.Version);
        context.Writes.Set(at, VersionCodec.Encode(entry));
    }

    /// <param name="current">The current version's number, which exceeds all others. The scan starts there and so skips
    /// the range of newer, deleted versions.</param>
    public static async ValueTask<ObjectVersion?> FindNewestOlderAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ulong current, CancellationToken token)
    {
        var found = await context.Writes.ScanAsync(
            StateKeys.Older(bucket, key, current), StateKeys.OlderEnd(bucket, key), limit: 1, token);
        return found.Count == 0 ? null : StoredValues.Entry(found[0].Value);
    }

    private static void Keep(ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion current)
    {
        context.Writes.Set(StateKeys.Older(bucket, key, current.Version), VersionCodec.Encode(current));
        if (current.IsNull)
        {
            byte[] pointer = new byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64LittleEndian(pointer, current.Version);
            context.Writes.Set(StateKeys.OlderNull(bucket, key), pointer);
        }
    }

    private static void RemoveOlder(ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion entry)
    {
        context.Writes.Remove(StateKeys.Older(bucket, key, entry.Version));
        if (entry.IsNull)
        {
            context.Writes.Remove(StateKeys.OlderNull(bucket, key));
        }
    }

    private static async ValueTask<ObjectVersion?> RemoveOlderNullAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, CancellationToken token)
    {
        if (await FindNullAsync(context, bucket, key, token) is not { } version
            || await context.FindOlderAsync(bucket, key, version, token) is not { } entry)
        {
            return null;
        }

        RemoveOlder(context, bucket, key, entry);
        return entry;
    }

    private static async ValueTask<ulong?> FindNullAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, CancellationToken token) =>
        await context.Writes.GetAsync(StateKeys.OlderNull(bucket, key), token) is { } bytes
            ? StoredValues.Counter(bytes)
            : null;
}
