using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>What an orphan scan found out about one blob.</summary>
public enum GarbageScanResult
{
    /// <summary>Deleted or expired, as enough replicas say.</summary>
    Gone,

    /// <summary>Its writer may still name it, or it is not old enough.</summary>
    Young,

    /// <summary>A version, an upload or a copy needs it.</summary>
    Held,

    /// <summary>The reclaim queue has it.</summary>
    Queued,

    /// <summary>Nobody needs it.</summary>
    Orphan,

    /// <summary>Not an object's: of another account or container.</summary>
    Foreign,

    /// <summary>It does not say what it was written for: older than that is done, or another program's.</summary>
    Unannotated,

    /// <summary>Written for a name of another mapping, when none was known, or after the state that this one was put
    /// back to.</summary>
    OtherMapping,

    /// <summary>Older than the mapping itself.</summary>
    BeforeMapping,

    /// <summary>Its properties cannot be read now.</summary>
    BlobUnreadable,

    /// <summary>The shard where its name would be does not answer.</summary>
    MappingUnavailable,

    /// <summary>A held composite that may list it cannot be read.</summary>
    CompositeUnreadable,

    /// <summary>An orphan that could not be deleted now.</summary>
    DeleteFailed,
}

/// <param name="SizeBytes">Of the blob's own content.</param>
/// <param name="Generation">The mapping's id that it was written with; empty where it was not looked at.</param>
public readonly record struct ScannedBlob(
    BlobId Id, DateTimeOffset CreatedAt, long SizeBytes, GarbageScanResult Verdict, string Bucket, Guid Generation);

/// <summary>Blobs and their bytes.</summary>
public readonly record struct BlobTally(long Blobs, long Bytes)
{
    public BlobTally Add(long bytes) => new(Blobs + 1, Bytes + bytes);
}

/// <summary>Blobs that were written with one id of a mapping that this one does not know, named or not.</summary>
public readonly record struct FormerGeneration(
    Guid Id, BlobTally Written, DateTimeOffset FirstAt, DateTimeOffset LastAt);

/// <summary>A moment of an orphan scan. Immutable.</summary>
/// <param name="Verdicts">Of the blobs examined.</param>
/// <param name="Deleted">Orphans that are deleted; none in a dry run.</param>
/// <param name="Listed">The first orphans, and the first of each kind that could not be decided.</param>
/// <param name="Former">Who wrote what is of <see cref="GarbageScanResult.OtherMapping"/>, the oldest first.</param>
/// <param name="Positions">How far each partition was scanned; where a later scan may go on.</param>
/// <param name="SkippedPartitions">Those whose replicas did not answer.</param>
/// <param name="IsComplete">Every partition was walked to the end it had.</param>
public sealed record GarbageScanReport(
    bool IsDryRun,
    long Examined,
    IReadOnlyDictionary<GarbageScanResult, BlobTally> Verdicts,
    BlobTally Deleted,
    IReadOnlyList<ScannedBlob> Listed,
    IReadOnlyList<FormerGeneration> Former,
    IReadOnlyList<CataloguePosition> Positions,
    IReadOnlyList<PartitionId> SkippedPartitions,
    bool IsComplete)
{
    /// <summary>Holders of blobs that no name has. Null before they were looked for, and when a shard did not
    /// answer.</summary>
    public ReferenceTally? References { get; init; }

    /// <summary>In a dry run what would be deleted; else what was, or should have been.</summary>
    public BlobTally Orphans => Verdicts.GetValueOrDefault(GarbageScanResult.Orphan);

    public BlobTally Of(GarbageScanResult verdict) => Verdicts.GetValueOrDefault(verdict);
}
