using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>The first blob of an object.</summary>
/// <param name="Root">Its metadata without the object's attributes.</param>
/// <param name="MayBeEarlier">It was stored just before the source's time, and perhaps refused by then.</param>
internal sealed record LaterBlob(BlobId Id, DateTimeOffset CreatedAt, ObjectBlobMetadata Root, bool MayBeEarlier)
{
    public ObjectKey Key => new(Root.Key);

    /// <summary>Whether it keeps its number and its id, which give it its place among the key's versions.</summary>
    public bool IsImported => Root.ImportedNumber != 0;

    /// <summary>Whether the version that it replaces becomes a row of undo.</summary>
    public bool KeepsReplaced { get; init; }

    /// <summary>Whether a later blob replaces it.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>Two lists of one upload are one version.</summary>
    public Guid Write => Root.UploadId == Guid.Empty ? Root.ReferenceId : Root.UploadId;
}

/// <summary>
/// Finds the live blobs of the objects that a restored store lacks. It lists every replica, and reads and keeps only
/// the blobs since the restore point. Changes nothing. Used once.
/// </summary>
internal sealed class LaterBlobSearch(
    IBlobListing listing,
    IBlobRouter router,
    ShardedMetadataStore metadata,
    UndoPolicy? undo,
    RestorePoint point,
    LaterObjectsReport report)
{
    /// <summary>A blob is stored before its commit, which may wait for an election. Clocks differ too.</summary>
    private static readonly TimeSpan Overlap = TimeSpan.FromMinutes(1);

    private readonly List<LaterBlob> _found = [];
    private readonly List<LaterBlob> _withoutBucket = [];
    private readonly HashSet<Guid> _own = [.. point.Generations];
    private readonly HashSet<Guid> _suspect = [];

    public KnownDeletions Deletions { get; init; } = KnownDeletions.None;

    /// <summary>All blobs since the restore point, also those that the store has or that are outdated.</summary>
    public IReadOnlyList<LaterBlob> Found => _found;

    /// <summary>The blobs since the restore point that are left out, because an earlier bucket is gone.</summary>
    public IReadOnlyList<LaterBlob> WithoutBucket => _withoutBucket;

    /// <summary>A bucket's id may change in a restore, but its name and time of creation do not.</summary>
    public static async ValueTask<BucketRecord?> FindBucketAsync(
        IMetadataStore store, ObjectBlobMetadata root, CancellationToken token) =>
        await store.FindBucketAsync(root.BucketName, token) is { } bucket && bucket.CreatedAt == root.BucketCreatedAt
            ? bucket
            : null;

    /// <summary>Returns the blobs by key, each key's oldest first.</summary>
    public async ValueTask<List<List<LaterBlob>>> RunAsync(Func<string, Task> progress, CancellationToken token)
    {
        var since = point.ShardTimes.Min() - Overlap;
        foreach (var (done, partition) in listing.Partitions.Index())
        {
            await progress($"searched {done} of {listing.Partitions.Count} partitions for later objects");
            await SearchAsync(partition, since > point.BornAt ? since : point.BornAt, token);
        }

        // A process that the source does not know belongs to the store whose buckets it wrote to.
        _suspect.ExceptWith(_own);
        _withoutBucket.AddRange(_found.Where(blob => _suspect.Contains(blob.Root.StoreId)));
        report.Foreign += _found.RemoveAll(blob => _suspect.Contains(blob.Root.StoreId));
        List<List<LaterBlob>> keys = [];
        foreach (var key in _found.GroupBy(
            blob => (blob.Root.BucketName, blob.Root.BucketCreatedAt, Convert.ToBase64String(blob.Root.Key.Span))))
        {
            keys.Add(await ChooseAsync(
                [.. key.OrderBy(blob => (WrittenAt(blob), blob.Root.LastModified, blob.Root.CommitDeadline))],
                token));
        }

        return keys.FindAll(key => key.Count > 0);
    }

    /// <summary>An import stores a key's versions newest first, long after their clients wrote them.</summary>
    private static DateTimeOffset WrittenAt(LaterBlob blob) =>
        blob.Root is { IsAppended: false } root && root.UploadId == Guid.Empty
        && root.LastModified > DateTimeOffset.UnixEpoch && root.LastModified < blob.CreatedAt - Overlap
            ? root.LastModified
            : blob.CreatedAt;

    private static ObjectBlobMetadata NumberByTime(ObjectBlobMetadata root) => root with
    {
        ImportedNumber =
            VersionOrder.ImportedAt(root.LastModified) + BitConverter.ToUInt16(root.ReferenceId.ToByteArray()),
        Fields = root.Fields.With(VersionFields.SourceId, Encoding.UTF8.GetBytes($"{root.ReferenceId}")),
    };

    private async ValueTask SearchAsync(PartitionId partition, DateTimeOffset since, CancellationToken token)
    {
        Dictionary<BlobId, DateTimeOffset> blobs = [];
        if (await listing.ListAsync(partition, Keep, token) < listing.ReplicasNeededFor(partition))
        {
            report.Unlisted.Add(partition);
            return;
        }

        foreach (var some in blobs.Chunk(LaterObjects.InFlight))
        {
            var reads = await Task.WhenAll(
                some.Select(blob => router.GetPropertiesOfReadableAsync(blob.Key, token).AsTask()));
            foreach (var (blob, read) in some.Zip(reads))
            {
                report.Unreadable += read.Error is RouterError.None or RouterError.NotFound ? 0 : 1;
                if (ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root)
                    && root is { PartNumber: 0, IsChunk: false, IsPartGroup: false })
                {
                    await AddAsync(blob.Key, blob.Value, root with { Headers = [], UserMetadata = [] }, token);
                }
            }
        }

        void Keep(BlobListItem blob)
        {
            if (blob.CreatedAt >= since && blob.Id.Kind is not (BlobKind.Chunk or BlobKind.Loan)
                && blob.Id.Account == ObjectStore.Account && blob.Id.Container == ObjectStore.Container)
            {
                blobs[blob.Id] = blob.CreatedAt;
            }
        }
    }

    private async ValueTask AddAsync(BlobId id, DateTimeOffset at, ObjectBlobMetadata root, CancellationToken token)
    {
        if (await FindBucketAsync(metadata, root, token) is { } bucket)
        {
            _own.Add(root.StoreId);
            var known = point.TimeOf(bucket, new ObjectKey(root.Key));
            if (at >= known - Overlap)
            {
                _found.Add(new LaterBlob(id, at, root, MayBeEarlier: at < known));
            }
        }
        else if (root.BucketId > point.LastBucket.Value && root.BucketCreatedAt >= point.ShardTimes[0] - Overlap)
        {
            _found.Add(new LaterBlob(id, at, root, MayBeEarlier: false));
        }
        else
        {
            _suspect.Add(root.StoreId);
            _withoutBucket.Add(new LaterBlob(id, at, root, MayBeEarlier: false));
            report.Foreign++;
        }
    }

    /// <param name="blobs">The blobs of one key, oldest first.</param>
    private async ValueTask<List<LaterBlob>> ChooseAsync(List<LaterBlob> blobs, CancellationToken token)
    {
        HashSet<BlobId> used = [];
        ObjectVersion? current = null;
        TrashRow? removed = null;
        bool hasImports = false;
        if (await FindBucketAsync(metadata, blobs[0].Root, token) is { } bucket)
        {
            var references = await metadata.ListReferencesAsync(bucket.Id, blobs[0].Key, token);
            LaterObjects.Require(references.Error);
            used.UnionWith(references.Blobs);
            hasImports = bucket.HasSetting(BucketSettings.Imported);
            current = (await metadata.FindObjectAsync(bucket, blobs[0].Key, token)).Version;
            removed = undo is null || !blobs[0].MayBeEarlier
                ? null
                : await metadata.Trash.WalkAsync(new(bucket, blobs[0].Root.Key, IsKey: true), token)
                    .FirstOrDefaultAsync(token);
        }

        blobs = WithoutUndone(blobs, current);
        HashSet<Guid> writes =
            [.. blobs.Where(blob => used.Contains(blob.Id) || point.Garbage.Contains(blob.Id)).Select(b => b.Write)];

        // Another list of the current upload must not make it a row, whose release would delete the parts of both.
        writes.UnionWith(current?.UploadId is { } upload ? [upload] : []);
        var unknown = blobs[(blobs.FindLastIndex(blob => writes.Contains(blob.Write)) + 1)..];

        List<LaterBlob> chosen = [];
        foreach (var blob in WithoutReplaced(blobs))
        {
            if (!writes.Add(blob.Write))
            {
                continue;
            }

            if (blob.IsImported || (IsNewer(blob, current, removed) && await FollowsAsync(blob, current, token)))
            {
                chosen.Add(blob);
            }
            else if (hasImports && blob.Root.Mode == VersionMode.On && WrittenAt(blob) < blob.CreatedAt)
            {
                // An earlier release imported it without its number. It still belongs below the current version.
                chosen.Add(blob with { Root = NumberByTime(blob.Root) });
            }
        }

        if (unknown is [.., { MayBeEarlier: true, IsImported: false } last]
            && (current ?? removed?.Version) is not null)
        {
            (chosen.Contains(last) ? report.UncertainAdded : report.UncertainLeftOut)
                .Add($"{last.Root.BucketName}/{last.Key}");
        }

        return KeepsAllReplaced(blobs) && chosen is [var newest]
            ? WithReplaced(newest, unknown.Where(blob => IsNewer(blob, current, removed)))
            : chosen;
    }

    /// <summary>An append may have taken over an earlier blob's content, which a row's release would delete.</summary>
    private bool KeepsAllReplaced(List<LaterBlob> blobs) => undo?.Since is not null && blobs.TrueForAll(
        blob => blob is { IsImported: false, Root: { Mode: VersionMode.Off, IsAppended: false } });

    /// <summary>
    /// A later null version has replaced an earlier one, or has taken over its content in an append. One that a lost
    /// name needs is still added, so that its successor makes it a row.
    /// </summary>
    private IEnumerable<LaterBlob> WithoutReplaced(List<LaterBlob> blobs)
    {
        var lastNull = blobs.FindLast(blob => blob is { IsImported: false, Root.Mode: not VersionMode.On });
        bool addsNeeded = undo?.Since is not null && !KeepsAllReplaced(blobs);
        return blobs.Where(blob => blob.IsImported || blob.Root.Mode == VersionMode.On || blob.Id == lastNull?.Id
            || (addsNeeded && Deletions.Find(blob.Id, blob.Root.ReferenceId) is not null
                && Deletions.IsNeeded(blob.Id, blob.Root.ReferenceId)));
    }

    /// <summary>Undo may have put an object back over a write that is deleted now, which must not replace it.</summary>
    private List<LaterBlob> WithoutUndone(List<LaterBlob> blobs, ObjectVersion? current)
    {
        int needed = blobs.FindLastIndex(blob => Deletions.IsNeeded(blob.Id, blob.Root.ReferenceId));
        return needed < 0 && (current is null || !Deletions.IsNeeded(current.Blob.Id, current.ReferenceId))
            ? blobs
            : [.. blobs.Where((blob, at) =>
                at <= needed || blob.Root.Mode == VersionMode.On || Deletions.Find(blob.Id) is null)];
    }

    /// <summary>An undo since the source may have made any of a key's overwritten objects current again.</summary>
    private static List<LaterBlob> WithReplaced(LaterBlob newest, IEnumerable<LaterBlob> all) =>
    [
        .. all.Where(blob => blob.Write != newest.Write).DistinctBy(blob => blob.Write)
            .Select(blob => blob with { KeepsReplaced = true, IsReplaced = true }),
        newest with { KeepsReplaced = true },
    ];

    /// <summary>A write that was perhaps refused must also be newer than the key's last rename or deletion.</summary>
    /// <param name="removed">The key's newest row.</param>
    private static bool IsNewer(LaterBlob blob, ObjectVersion? current, TrashRow? removed) =>
        !(WrittenAt(blob) < current?.LastModified)
        && (!blob.MayBeEarlier || blob.Root.Mode == VersionMode.On
            || !(blob.CreatedAt < (current is null ? removed?.Removal.At : InstallTime.Of(current))));

    /// <summary>
    /// A write that was perhaps refused replaces an object only if the object's blob is deleted. With undo that blob
    /// stays live, so the write counts, and the report names it: a refused one has almost always lost its own blob.
    /// </summary>
    private async ValueTask<bool> FollowsAsync(LaterBlob blob, ObjectVersion? current, CancellationToken token) =>
        current is null || !blob.MayBeEarlier || blob.Root.Mode == VersionMode.On || current.IsDeleteMarker
        || undo?.Retention > TimeSpan.Zero
        || (await router.GetPropertiesAsync(current.Blob.Id, token)).Error == RouterError.NotFound;
}
