using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Access.Policies;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;
using Ambry.Objects.Replay;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Adds the objects that a former majority took apart from a restored store, while that store serves. It deletes no
/// blob, and every commit has a condition, so it can be interrupted and repeated. The rules:
/// docs/adr/0152-a-former-majoritys-writes-return.md. Used once.
/// </summary>
public sealed class FormerWrites(IBlobListing listing, IBlobRouter router, ShardedMetadataStore metadata)
{
    private const int NamedMax = 1000;

    private readonly VersionRebuilder _versions = new(router, new RebuildOptions().ETagBytesMax);
    private readonly List<string> _left = [];

    /// <summary>The blobs since the restore point, and whether each is a write of the restored store itself.</summary>
    private Dictionary<BlobId, (DateTimeOffset At, bool IsOwn)> _stored = [];
    private bool _hasUnavailable;

    /// <summary>Whether a named master key seals a version with these fields. This store may lack that key.</summary>
    public required Func<IReadOnlyList<VersionField>, bool> NeedsMasterKey { get; init; }

    public long Returned { get; private set; }

    public long Left { get; private set; }

    /// <summary>The first writes that stay out, each as its key and the reason.</summary>
    public IReadOnlyList<string> LeftKeys => _left;

    /// <summary>Records in a restored store from when on its source lacks writes.</summary>
    /// <exception cref="IOException">The store takes no change.</exception>
    public static async Task NoteAsync(ISystemSettings settings, RestorePoint point, CancellationToken token)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(
            new SourceEnd(point.ShardTimes, point.LastBucket.Value), SourceEndJson.Default.SourceEnd);
        ReplayRefusedException.ThrowIfAny((await settings.PutAsync(RestorePoint.SettingName, json, null, token)).Error);
    }

    /// <summary>Returns false if some blobs could not be listed or read.</summary>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async Task<bool> RunAsync(CancellationToken token)
    {
        var identity = await metadata.GetIdentityAsync(token);
        bool isSite = await metadata.Settings.FindAsync(SharedNames.Group, token) is not null;
        var (point, report) = (await ReadPointAsync(identity.BornAt, token), new ReplayReport());
        var census = new ReplayCensus(listing, router, point, new() { KeysPerPass = int.MaxValue }, report);
        await census.TakeAsync(await metadata.ListBucketsAsync(token), token);
        var hasBucket = (await census.ReadAsync(share: 0, token)).Blobs
            .ToLookup(blob => !blob.Bucket.IsGone && !census.IsStranger(blob.StoreId));
        _stored = hasBucket[true]
            .ToDictionary(blob => blob.Id, blob => (blob.CreatedAt, identity.Covers(blob.StoreId)));
        foreach (var key in hasBucket[true].OrderBy(blob => (blob.CreatedAt, blob.WrittenAt))
            .GroupBy(blob => (blob.Bucket, blob.Key)))
        {
            List<ReplayBlob> former = [.. key.Where(blob => !blob.MayBeEarlier && !identity.Covers(blob.StoreId))];
            var newer = former.Count == 0 ? [] : await FindNewerAsync([.. key], point, token);
            var lastNull = former.FindLast(blob => blob.Mode != VersionMode.On);
            foreach (var blob in former.Where(blob => blob.Mode == VersionMode.On || blob.Id == lastNull?.Id))
            {
                string? obstacle = isSite ? "the other sites may have it"
                    : blob.IsImported ? "it was imported"
                    : newer.Contains(blob.Id) ? null
                    : "the key has a later write";
                await ReturnAsync(blob, obstacle, token);
            }
        }

        // Older blobs of a bucket that is gone were deleted with it.
        foreach (var blob in hasBucket[false]
            .Where(blob => blob.CreatedAt >= point.ShardTimes.Max() && !identity.Covers(blob.StoreId)))
        {
            Leave(blob, "its bucket was deleted here");
        }

        return report is { Unlisted.Count: 0, Unreadable: 0 } && !_hasUnavailable;
    }

    /// <summary>A restore that added no later objects wants none from before it either.</summary>
    private async Task<RestorePoint> ReadPointAsync(DateTimeOffset bornAt, CancellationToken token) =>
        await metadata.Settings.FindAsync(RestorePoint.SettingName, token) is { } stored
        && JsonSerializer.Deserialize(stored.Value.Span, SourceEndJson.Default.SourceEnd) is { } end
            ? new RestorePoint(end.ShardTimes) { LastBucket = new(end.LastBucket) }
            : new RestorePoint([.. Enumerable.Repeat(bornAt, metadata.ShardCount)]);

    /// <summary>Returns the blobs of one key that a replay would put on top of the key's present version.</summary>
    private async Task<HashSet<BlobId>> FindNewerAsync(
        List<ReplayBlob> blobs, RestorePoint point, CancellationToken token)
    {
        var known = new KeyBase([]);
        if (blobs[0].Bucket.Base is { } bucket)
        {
            var current = (await metadata.FindObjectAsync(bucket, blobs[0].Key, token)).Version;
            known = new KeyBase(current is null ? [] : [current])
            {
                Known = await KeyReader.FindKnownAsync(metadata, bucket, blobs, point, token),
            };
        }

        return [.. KeyReplay.Decide(known, blobs, new HashSet<BlobId>(), new(KnownDeletions.None, Now: default)).Entries
            .Where(entry => entry is { IsAdded: true, GoesBelow: false }).Select(entry => entry.Id)];
    }

    private async Task ReturnAsync(ReplayBlob blob, string? obstacle, CancellationToken token)
    {
        var bucket = await metadata.FindBucketAsync(blob.Bucket.Name, token);
        bucket = bucket?.CreatedAt == blob.Bucket.CreatedAt ? bucket : null;

        // The current version is read first. If another process then adds this blob, the commit's condition fails.
        var current = bucket is null ? null : (await metadata.FindObjectAsync(bucket, blob.Key, token)).Version;
        if (bucket is not null)
        {
            var use = await metadata.FindUseAsync(bucket.Id, blob.Key, blob.Id, token);
            ReplayRefusedException.ThrowIfAny(use.Error);
            if (use.Kind != BlobUse.Free)
            {
                return;
            }
        }

        obstacle ??= bucket is null && await IsDeletedAsync(blob.Bucket, token) ? "its bucket was deleted later" : null;
        bucket ??= obstacle is null ? await TryCreateAsync(blob.Bucket, token) : null;
        obstacle ??= bucket is null
            ? "another bucket has the name"
            : await FindObstacleAsync(bucket, blob, current, token) ?? await CommitAsync(bucket, blob, current, token);
        Returned += obstacle is null ? 1 : 0;
        if (obstacle is not null)
        {
            Leave(blob, obstacle);
        }
    }

    private void Leave(ReplayBlob blob, string obstacle)
    {
        if (++Left <= NamedMax)
        {
            _left.Add($"{blob.Bucket.Name}/{blob.Key} ({obstacle})");
        }
    }

    /// <summary>A policy that does not parse counts as public.</summary>
    private async Task<bool> IsPublicAsync(BucketRecord bucket, CancellationToken token) =>
        await metadata.FindBucketSettingAsync(bucket, BucketSettingNames.Policy, token) is { } text
        && (!Policy.TryParse(Encoding.UTF8.GetString(text.Span), PolicyKind.Resource, out var policy, out _)
            || policy.IsPublic);

    /// <summary>The rows of undo still own the blobs of such a bucket, and delete them when they expire.</summary>
    private async Task<bool> IsDeletedAsync(ReplayBucket former, CancellationToken token)
    {
        foreach ((BucketRecord bucket, _) in await metadata.Trash.ListBucketsAsync(token))
        {
            if (bucket.Name == former.Name && bucket.CreatedAt == former.CreatedAt)
            {
                return true;
            }
        }

        return false;
    }

    private async Task<BucketRecord?> TryCreateAsync(ReplayBucket former, CancellationToken token)
    {
        // A garbage scan would look for this bucket's keys under its former id.
        ReplayRefusedException.ThrowIfAny(await metadata.MarkRebuiltAsync(token));
        var seed = new BucketSeed(former.Name, former.Owner, former.Region, 0, former.CreatedAt);
        var created = await metadata.CreateBucketAsync(seed, token);
        ReplayRefusedException.ThrowIfAny(created.Error == MetadataError.BucketExists ? default : created.Error);
        return created.Error == MetadataError.None ? created.Bucket : null;
    }

    private async Task<string?> FindObstacleAsync(
        BucketRecord bucket, ReplayBlob blob, ObjectVersion? current, CancellationToken token)
    {
        var removed = current is not null ? null : await metadata.Trash
            .WalkAsync(new(bucket, blob.Key.Bytes, IsKey: true), token).FirstOrDefaultAsync(token);
        return removed?.Removal.At > blob.CreatedAt ? "the key was deleted later"
            : current is not null && WrittenAt(current) > blob.CreatedAt ? "the key has a later write"
            : current is { Blob.OwningKey: not null } && current.Fields.Find(VersionFields.Installed) is null
                ? "the key may have a later rename, which only undo dates"
            : NeedsMasterKey(blob.Fields) ? "its master key may have been created or rotated there"
            : blob.IsAppended && current is not null ? "it extends another state of the object"
            : blob.Fields.Find(VersionFields.Lock) is not null && BucketLock.Of(bucket) is null
                ? "it is locked, and its bucket has no object lock here"
            : blob.Mode == VersionMode.On && bucket.Versioning != VersioningMode.Enabled && current is not null
                ? "it would replace an object, because its bucket has no versioning here"
            : await IsPublicAsync(bucket, token) ? "its bucket is public here, and may have been private there"
            : null;
    }

    /// <summary>
    /// A rename, an undo and an upload in parts bring an earlier date. A version that a restore or this search has
    /// added was installed long after its write, so its blob dates it.
    /// </summary>
    private DateTimeOffset WrittenAt(ObjectVersion version)
    {
        if (version.IsDeleteMarker || !_stored.TryGetValue(version.Blob.Id, out var blob))
        {
            return InstallTime.Of(version);
        }

        return blob.IsOwn || version.Blob.OwningKey is not null
            ? new[] { blob.At, InstallTime.Of(version) }.Max()
            : blob.At;
    }

    private async Task<string?> CommitAsync(
        BucketRecord bucket, ReplayBlob blob, ObjectVersion? current, CancellationToken token)
    {
        var read = await router.GetPropertiesAsync(blob.Id, token);
        if (read.Properties is not { } properties || !ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root)
            || (await _versions.MakeAsync(blob.Id, root!, properties, token)).Version is not { } version)
        {
            return "its content cannot be read";
        }

        // Only some of the former disks may be back, and a list without its chunks must replace no object.
        if ((await BlobCheck.Unpaced(router).CheckAsync(blob.Id, properties.SizeBytes, token)).Fault is { } fault)
        {
            _hasUnavailable |= fault == MetadataFaultKind.Unavailable;
            return "its content cannot be read";
        }

        // The end of an open upload would delete the object's parts.
        if (version.UploadId is { } id && await metadata.FindUploadAsync(bucket, blob.Key, id, token) is not null)
        {
            return "its upload is still open here";
        }

        WriteCondition condition = current is { IsDeleteMarker: false }
            ? new(IfMatch: current.ETag, IfLastModified: current.LastModified)
            : new(IfNoneMatch: "*");
        if (condition.Check(version) == MetadataError.None)
        {
            return "the key has the same content";
        }

        // The blob has the ACL of its upload, which may have been withdrawn since.
        version = version with { Fields = version.Fields.With(VersionFields.Access, null) };
        await new SharedPartReferences(router, metadata).AddOfObjectsAsync([blob.Id], token);
        return (await metadata.CommitObjectAsync(bucket, blob.Key, version, condition, token)).Error switch
        {
            MetadataError.None => null,
            MetadataError.PreconditionFailed or MetadataError.NoSuchKey => "the key has a later write",
            MetadataError.NoLeader or MetadataError.Unavailable or MetadataError.Busy =>
                throw new IOException("The metadata store is unavailable."),
            var error => $"the store refuses it: {error}",
        };
    }
}

/// <summary>The stored part of a <see cref="RestorePoint"/>.</summary>
internal sealed record SourceEnd(IReadOnlyList<DateTimeOffset> ShardTimes, uint LastBucket);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SourceEnd))]
internal sealed partial class SourceEndJson : JsonSerializerContext;
