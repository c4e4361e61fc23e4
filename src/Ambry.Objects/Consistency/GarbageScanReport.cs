using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>The garbage scan's result for one blob.</summary>
public enum GarbageScanResult
{
    /// <summary>Enough replicas report the blob deleted or expired.</summary>
    Gone,

    /// <summary>Its writer may still commit it, or it is not old enough.</summary>
    Young,

    /// <summary>A version, an upload or a copy needs it.</summary>
    Held,

    /// <summary>The blob is in the garbage queue.</summary>
    Queued,

    /// <summary>The blob is unreferenced.</summary>
    Orphan,

    /// <summary>The blob belongs to another account or container, not to an object.</summary>
    Foreign,

    /// <summary>The blob has no blob metadata: it predates that, or another program wrote it.</summary>
    Unannotated,

    /// <summary>
    /// Written for another metadata store, without a store id, or after the state that this store was rolled back to.
    /// </summary>
    OtherMapping,

    /// <summary>Older than the metadata store.</summary>
    BeforeMapping,

    /// <summary>Its properties cannot be read now.</summary>
    BlobUnreadable,

    /// <summary>The shard of its owning key is unavailable.</summary>
    MappingUnavailable,

    /// <summary>A referenced composite that may list it cannot be read.</summary>
    CompositeUnreadable,

    /// <summary>An unreferenced blob that could not be deleted now.</summary>
    DeleteFailed,

    /// <summary>Unreferenced, but the store may have lost its key, so only an operator's scan deletes it.</summary>
    Withheld,
}

/// <param name="SizeBytes">The size of the blob's own content.</param>
/// <param name="Generation">The metadata store id that the blob was written with; empty if it was not read.</param>
public readonly record struct ScannedBlob(
    BlobId Id, DateTimeOffset CreatedAt, long SizeBytes, GarbageScanResult Result, string Bucket, Guid Generation)
{
    /// <summary>A version that a restore lost, and that its lock as first written still protects.</summary>
    internal bool IsLocked { get; init; }
}

/// <summary>Blobs and their bytes.</summary>
public readonly record struct BlobTally(long Blobs, long Bytes)
{
    public BlobTally Add(long bytes) => new(Blobs + 1, Bytes + bytes);
}

/// <summary>The blobs, referenced or not, written with one id that this metadata store does not know.</summary>
public readonly record struct FormerGeneration(
    Guid Id, BlobTally Written, DateTimeOffset FirstAt, DateTimeOffset LastAt)
{
    /// <summary>See <see cref="ScannedBlob.IsLocked"/>.</summary>
    internal bool HasLockedBlobs { get; init; }
}

/// <summary>A snapshot of a garbage scan. Immutable.</summary>
/// <param name="Results">The examined blobs by result.</param>
/// <param name="Deleted">The deleted blobs; none in a dry run.</param>
/// <param name="Listed">The first unreferenced blobs, and the first undecided ones of each kind.</param>
/// <param name="Former">The generations that wrote the <see cref="GarbageScanResult.OtherMapping"/> blobs, oldest
/// first.</param>
/// <param name="Positions">How far each partition was scanned; where a later scan may resume.</param>
/// <param name="SkippedPartitions">The partitions whose replicas did not respond.</param>
/// <param name="IsComplete">Every partition was scanned to its end at the time.</param>
public sealed record GarbageScanReport(
    bool IsDryRun,
    long Examined,
    IReadOnlyDictionary<GarbageScanResult, BlobTally> Results,
    BlobTally Deleted,
    IReadOnlyList<ScannedBlob> Listed,
    IReadOnlyList<FormerGeneration> Former,
    IReadOnlyList<BlobListPosition> Positions,
    IReadOnlyList<PartitionId> SkippedPartitions,
    bool IsComplete)
{
    /// <summary>
    /// References that belong to no key. Null before they are scanned, or if a shard was unavailable.
    /// </summary>
    public ReferenceTally? References { get; init; }

    /// <summary>The unreferenced blobs found, whether or not they were deleted.</summary>
    public BlobTally Unreferenced => Results.GetValueOrDefault(GarbageScanResult.Orphan);

    public BlobTally Of(GarbageScanResult result) => Results.GetValueOrDefault(result);
}
