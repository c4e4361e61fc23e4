using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Objects.Replay;

/// <summary>The changes and doubts of a <see cref="MetadataReplay"/> so far. Not thread safe.</summary>
public sealed class ReplayReport
{
    /// <summary>The versions that were added, and stay.</summary>
    public long Added { get; internal set; }

    /// <summary>The base's versions that were removed, because their blobs or their buckets are deleted.</summary>
    public long Removed { get; internal set; }

    /// <summary>The versions that are gone, because the log has their deletion.</summary>
    public long Deleted { get; internal set; }

    /// <summary>The keys of removed versions that stay, for a lock, a lost successor or a lost copy.</summary>
    public ISet<string> StillLive { get; } = NewNames();

    public RecoveryNotes Notes { get; } = new();

    public ISet<string> DeletedBuckets { get; } = NewNames();

    /// <summary>Whether a part of the deletion log could not be read, so that none of it was used.</summary>
    public bool AreDeletionsUnknown { get; internal set; }

    /// <summary>The base's versions whose blobs are not found, or are deleted under a lock.</summary>
    public long WithoutContent { get; internal set; }

    /// <summary>The base's versions, without delete markers.</summary>
    public long Checked { get; internal set; }

    /// <summary>Whether a later blob was read, or that of any such version, be it live or deleted.</summary>
    public bool HasFoundAny { get; internal set; }

    /// <summary>Whether the base has objects, and the disks all answer and have no blob of its store.</summary>
    public bool HasNoContent => Checked > 0 && !HasFoundAny && Unlisted.Count == 0;

    /// <summary>The later blobs that could not be read, or that the store refused.</summary>
    public long Unreadable =>
        Unused.GetValueOrDefault(UnusedBlob.Unreadable) + Unused.GetValueOrDefault(UnusedBlob.Refused);

    /// <summary>The later blobs of other stores and of deleted buckets.</summary>
    public long Foreign => Unused.GetValueOrDefault(UnusedBlob.EarlierBucket);

    /// <summary>The keys whose newest version is a write that the base may have refused.</summary>
    public ISet<string> UncertainAdded { get; } = NewNames();

    /// <summary>The keys that lack a write, although it may have been acknowledged.</summary>
    public ISet<string> UncertainLeftOut { get; } = NewNames();

    public ISet<string> CreatedBuckets { get; } = NewNames();

    /// <summary>The created buckets whose own name a later bucket has, each with that name.</summary>
    public IDictionary<string, string> EarlierBuckets { get; } =
        new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The buckets whose later blobs show that versioning or object lock was enabled.</summary>
    public ISet<string> ChangedBuckets { get; } = NewNames();

    /// <summary>The buckets whose added versions got a legal hold.</summary>
    public ISet<string> HeldBuckets { get; } = NewNames();

    /// <summary>The later buckets that could not be created, as when a restored one with keys has the name.</summary>
    public ISet<string> RefusedBuckets { get; } = NewNames();

    /// <summary>The partitions of which too few replicas answered to read a blob.</summary>
    public ISet<PartitionId> Unlisted { get; } = new HashSet<PartitionId>();

    /// <summary>Whether every replica that is readable by the map was listed.</summary>
    internal bool IsComplete { get; set; } = true;

    internal int ListMax { get; init; }

    internal Dictionary<UnusedBlob, long> Unused { get; } = [];

    /// <summary>The first unused blobs that may be missed.</summary>
    internal List<UnusedBlobLine> Listed { get; } = [];

    internal void CountUnused(BlobId blob, UnusedBlob reason, ReplayBucket? bucket)
    {
        Unused[reason] = Unused.GetValueOrDefault(reason) + 1;
        bucket?.Unused[reason] = bucket.Unused.GetValueOrDefault(reason) + 1;
        if (reason is not (UnusedBlob.Older or UnusedBlob.Part or UnusedBlob.Foreign or UnusedBlob.Deleted)
            && Listed.Count < ListMax)
        {
            Listed.Add(new UnusedBlobLine(blob, reason, bucket?.Name ?? ""));
        }
    }

    private static SortedSet<string> NewNames() => new(StringComparer.Ordinal);
}
