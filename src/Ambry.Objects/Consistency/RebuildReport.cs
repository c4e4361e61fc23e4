using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>How a rebuild goes about it.</summary>
public sealed class RebuildOptions
{
    /// <summary>Only says what it would do.</summary>
    public bool IsDryRun { get; set; }

    /// <summary>Blobs looked at a second; 0 for as many as it goes: nobody else has work to do.</summary>
    public double BlobsPerSecond { get; set; }

    /// <summary>
    /// Keys of which the newest blob is remembered at once, about 150 bytes each; more keys take more passes over all
    /// blobs.
    /// </summary>
    public int KeysPerPass { get; set; } = 1_000_000;

    /// <summary>An ETag that was not stored is computed from contents up to this size.</summary>
    public long ETagBytesMax { get; set; } = 64L * 1024 * 1024;

    /// <summary>Blobs that could not be used which are listed; what is beyond is counted.</summary>
    public int ListMax { get; set; } = 1000;

    /// <exception cref="ArgumentOutOfRangeException">A value is out of its range.</exception>
    public void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(BlobsPerSecond);
        ArgumentOutOfRangeException.ThrowIfLessThan(KeysPerPass, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(ETagBytesMax);
        ArgumentOutOfRangeException.ThrowIfNegative(ListMax);
    }
}

/// <summary>Why a rebuild did not begin, or ended.</summary>
public enum RebuildError
{
    None,

    /// <summary>The mapping has buckets: it is not lost, and nothing was changed.</summary>
    NotEmpty,

    /// <summary>The mapping took no change: what was restored before is there, so it is to be emptied first.</summary>
    MappingUnavailable,
}

/// <summary>Why a blob did not become an object.</summary>
public enum UnusedBlob
{
    /// <summary>A later blob was written under the same name, which had been replaced or deleted.</summary>
    Older,

    /// <summary>The same in a bucket that kept versions: one of them, and not the newest.</summary>
    OlderVersion,

    /// <summary>A part: of an object that lists it, or of an upload that was under way.</summary>
    Part,

    /// <summary>Written into a bucket of the same name that was deleted before the present one was made.</summary>
    EarlierBucket,

    /// <summary>Of another account or container.</summary>
    Foreign,

    /// <summary>It does not say what it was written for.</summary>
    Unannotated,

    /// <summary>No replica answers for it now.</summary>
    Unreadable,

    /// <summary>The mapping refused the name.</summary>
    Refused,
}

/// <param name="ETagsComputed">Objects whose ETag was computed from their content.</param>
/// <param name="ETagsUnknown">Objects with a made-up ETag, for they are too large to compute it.</param>
/// <param name="Parts">That its objects are made of.</param>
public sealed record RebuiltBucket(
    string Name, string Owner, long Objects, long Bytes, long ETagsComputed, long ETagsUnknown, long Parts)
{
    /// <summary>Blobs written for it that did not become objects, and why.</summary>
    public IReadOnlyDictionary<UnusedBlob, long> Unused { get; init; } = new Dictionary<UnusedBlob, long>();

    /// <summary>Of uploads that were under way, and of objects that were replaced.</summary>
    public long LooseParts => Math.Max(0, Unused.GetValueOrDefault(UnusedBlob.Part) - Parts);
}

public readonly record struct UnusedBlobLine(BlobId Id, UnusedBlob Reason, string Bucket);

/// <param name="LostBuckets">Buckets that are not back, as nothing but parts of uploads was written for them.</param>
/// <param name="Unused">How many blobs did not become objects, and why.</param>
/// <param name="Listed">Some of those that may be missed: not older ones and not parts.</param>
/// <param name="SkippedPartitions">Those of which no replica could be walked to its end.</param>
/// <param name="IsComplete">Every replica that is in the map was walked.</param>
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
    /// <summary>What blobs do not say, whatever their number.</summary>
    public static IReadOnlyList<string> NotKnown { get; } =
    [
        "Names given by copying: a copy shares the blob of its source, which knows only the first name.",
        "Names given by renaming: such an object is back under the name it was first written with.",
        "Versions: of each name the newest blob became the object; older ones are there, but have no name.",
        "Deletions: a name deleted or overwritten shortly before the loss, or while a copy of it was kept, is back.",
        "Puts that were refused or never answered: one may be back as an object.",
        "Tags, settings of buckets, owners of buckets: the owner of the oldest object was taken for the latter.",
        "Empty buckets.",
        "Uploads in progress: their parts are blobs without an object.",
        "Objects written by a version that stored nothing with its blobs.",
    ];

    internal static RebuildReport Refused(RebuildError error, bool isDryRun) => new(
        error, isDryRun, [], [], new Dictionary<UnusedBlob, long>(), [], [], IsComplete: false);
}
