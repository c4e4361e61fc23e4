using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>Why a rebuild did not begin, or ended.</summary>
public enum RebuildError
{
    None,

    /// <summary>The metadata store has buckets: it is not lost, and nothing was changed.</summary>
    NotEmpty,

    /// <summary>The metadata store refused a change. It is partly rebuilt and must be emptied before a retry.</summary>
    MetadataUnavailable,
}

/// <summary>Why a blob did not become an object.</summary>
public enum UnusedBlob
{
    /// <summary>A later blob was written under the same key, which had been replaced or deleted.</summary>
    Older,

    /// <summary>A part: of an object that lists it, or of an upload that was in progress.</summary>
    Part,

    /// <summary>Written into a bucket that is gone or could not be created, or by another store.</summary>
    EarlierBucket,

    /// <summary>Of another account or container.</summary>
    Foreign,

    /// <summary>The blob has no blob metadata.</summary>
    Unannotated,

    /// <summary>No replica can serve the blob now.</summary>
    Unreadable,

    /// <summary>The metadata store refused the key.</summary>
    Refused,

    /// <summary>The deletion log has its object. It is a row of undo, if the new store has undo.</summary>
    Deleted,
}

/// <param name="ETagsComputed">Objects whose ETag was computed from their content.</param>
/// <param name="ETagsUnknown">Objects with a synthetic ETag, because they are too large to compute it.</param>
/// <param name="Parts">The number of parts in the bucket's objects.</param>
public sealed record RebuiltBucket(
    string Name, string Owner, long Objects, long Bytes, long ETagsComputed, long ETagsUnknown, long Parts)
{
    /// <summary>The name under which it was deleted; null unless a later bucket has that name.</summary>
    public string? FormerName { get; init; }

    /// <summary>Blobs written for it that did not become objects, and why.</summary>
    public IReadOnlyDictionary<UnusedBlob, long> Unused { get; init; } = new Dictionary<UnusedBlob, long>();

    /// <summary>The parts of unfinished uploads and of replaced objects.</summary>
    public long LooseParts => Math.Max(0, Unused.GetValueOrDefault(UnusedBlob.Part) - Parts);
}

public readonly record struct UnusedBlobLine(BlobId Id, UnusedBlob Reason, string Bucket);

/// <param name="LostBuckets">Buckets that were not rebuilt, because only upload parts were written to them.</param>
/// <param name="Unused">How many blobs did not become objects, and why.</param>
/// <param name="Listed">A sample of the unused blobs that may matter, excluding older blobs and parts.</param>
/// <param name="SkippedPartitions">The partitions in which no replica could be scanned to its end.</param>
/// <param name="IsComplete">Every replica that is in the map was scanned.</param>
public sealed record RebuildReport(
    RebuildError Error,
    bool IsDryRun,
    IReadOnlyList<RebuiltBucket> Buckets,
    IReadOnlyList<string> LostBuckets,
    IReadOnlyDictionary<UnusedBlob, long> Unused,
    IReadOnlyList<UnusedBlobLine> Listed,
    IReadOnlyList<PartitionId> SkippedPartitions,
    bool IsComplete)
{
    /// <summary>The buckets that stay deleted. <see cref="Buckets"/> lacks them.</summary>
    public IReadOnlyList<string> DeletedBuckets { get; init; } = [];

    /// <summary>The buckets with object lock, whose versions all got a legal hold.</summary>
    public IReadOnlyList<string> HeldBuckets { get; init; } = [];

    /// <summary>A sample of the keys whose removed object is back, for a lost successor or a lost copy.</summary>
    public IReadOnlyList<string> StillLive { get; init; } = [];

    /// <summary>Null if the rebuild was refused.</summary>
    public RecoveryNotes? Notes { get; init; }

    /// <summary>Whether a part of the deletion log could not be read, so that none of it was used.</summary>
    public bool AreDeletionsUnknown { get; init; }

    /// <summary>The information that no rebuild can recover from blobs.</summary>
    public static IReadOnlyList<string> NotKnown { get; } =
    [
        "Keys given by copying: a copy shares the blob of its source, which knows only the first key.",
        "Keys given by renaming: such an object is back under the key it was first written with.",
        "Delete markers and version ids: all versions are back, and a key that a marker hid shows its newest one.",
        "Deletions: a key deleted or overwritten shortly before the loss, or while a copy of it was kept, is back.",
        "Undo: the deleted objects that it kept are back if the store has removed none since release 0.4.0.",
        "Restores by undo: such an object is back under the key it was first written with.",
        "Puts that were refused or never answered: one may be back as an object.",
        "Tags, settings of buckets, owners of buckets: the owner of the oldest object was taken for the latter.",
        "ACLs: every object is private. Encryption is as it was when the object was first written.",
        "Later changes of object locks: in buckets with object lock, all versions are back, under a legal hold.",
        "Empty buckets.",
        "Uploads in progress: their parts are blobs without an object.",
        "Objects written by a version that stored nothing with its blobs.",
    ];

    internal static RebuildReport Refused(RebuildError error, bool isDryRun) => new(
        error, isDryRun, [], [], new Dictionary<UnusedBlob, long>(), [], [], IsComplete: false);
}
