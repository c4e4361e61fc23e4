using Ambry.Metadata;
using Ambry.Metadata.Importing;

namespace Ambry.Objects;

/// <summary>
/// Stores the versions that another store's replication sends with their ids, as imported versions. They may arrive
/// twice and in any order. Conflict means that a write here would hide the newer replica. Thread safe.
/// </summary>
public sealed class ReplicaWrites(ShardedMetadataStore metadata, ObjectImports imports)
{
    /// <summary>As in an import, the bits below the milliseconds order equal times.</summary>
    private const int TieBits = 20;

    /// <summary>Later times do not fit into a version's number.</summary>
    public static readonly DateTimeOffset TimeMax = DateTimeOffset.FromUnixTimeMilliseconds(1L << (62 - TieBits));

    /// <summary>A site's shards refuse imported versions, which would lie below its peers' tombstones.</summary>
    public async ValueTask<bool> IsSiteAsync(CancellationToken token) =>
        await metadata.Sites.FindNumberAsync(token) is not null;

    /// <summary>Lets the bucket's look-ups find the ids of another store.</summary>
    public async ValueTask<ObjectError> PrepareAsync(
        IBucketStore store, BucketRecord bucket, CancellationToken token) =>
        bucket.HasSetting(BucketSettingNames.Imported) ? ObjectError.None
        : await metadata.Imports.RequireUpgradeAsync(token) is not MetadataError.None and var error
            ? ObjectErrorMap.From(error)
        : (await store.SetBucketSettingAsync(bucket.Ref, BucketSettingNames.Imported, new byte[] { 0 }, token)).Error;

    /// <summary>Returns the stored version. If it was here before, the content is not read.</summary>
    /// <param name="put">Null for a delete marker.</param>
    public async ValueTask<Outcome<StoredObject>> InsertAsync(
        ObjectPath path,
        string id,
        DateTimeOffset time,
        PutObjectRequest? put,
        IReadOnlyList<PartSummary> parts,
        CancellationToken token)
    {
        if (await metadata.FindRecordAsync(path.Bucket, token) is not { } bucket)
        {
            return ObjectError.NoSuchBucket;
        }

        var (key, replica) = (new ObjectKey(path.Key), Describe(id, time, put) with { Parts = parts });
        ObjectVersion? same = await FindAsync();
        if (same is not null && same.LastModified == replica.LastModified)
        {
            return StoredObject.Of(path, bucket, same);
        }

        ObjectVersion? current = Require(await metadata.FindObjectAsync(bucket, key, token));
        bool isHidden = current?.IsWrittenHere() == true && current.LastModified < replica.LastModified
            && !(current.IsDeleteMarker && put is null);
        if (isHidden || (same is not null && !(same is { IsNull: true, IsImported: true } && same.LastModified < time)))
        {
            return ObjectError.Conflict;
        }

        replica = replica with { Replaces = same, Put = put is null ? null : put with { Revise = ReviseAsync } };
        ObjectError error = await imports.InsertAsync(bucket, key, Guid.Empty, replica, token);
        return error is not (ObjectError.None or ObjectError.PreconditionFailed) ? error
            : await FindAsync() is { } stored && stored.LastModified == replica.LastModified
                ? StoredObject.Of(path, bucket, stored)
            : ObjectError.Conflict;

        async ValueTask<ObjectVersion?> FindAsync() => Require(id == VersionIds.Null
            ? await metadata.FindVersionAsync(bucket, key, VersionRef.Null, token)
            : await metadata.FindImportedAsync(bucket, key, id, token));

        // Before the commit, because the sender does not repeat a version that it finds here.
        async ValueTask<IReadOnlyList<VersionField>> ReviseAsync(BucketRecord now, IReadOnlyList<VersionField> fields)
        {
            fields = put.Revise is { } revise ? await revise(now, fields) : fields;
            if (Require(await metadata.FindObjectAsync(now, key, token)) is { } top && top.IsExpiryOfImported())
            {
                Require(new(await metadata.Imports.RemoveExpiryAsync(now, key, top, token), null));
            }

            return fields;
        }
    }

    private static ImportedVersion Describe(string id, DateTimeOffset time, PutObjectRequest? put)
    {
        long milliseconds = time.ToUnixTimeMilliseconds();
        long nanoseconds = time.UtcTicks % TimeSpan.TicksPerMillisecond * TimeSpan.NanosecondsPerTick;
        ulong number = VersionOrder.ImportedFrom | (ulong)((milliseconds << TieBits) | nanoseconds);
        time = DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
        return new(number, id == VersionIds.Null ? null : id, time, put) { IsReplica = true };
    }

    private static ObjectVersion? Require(ObjectResult found) =>
        found.Error is MetadataError.None or MetadataError.NoSuchKey or MetadataError.NoSuchVersion
            ? found.Version
            : throw new IOException($"the metadata store cannot answer: {found.Error}");
}
