using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>The changes of <see cref="LaterObjects"/> so far. Not thread safe.</summary>
public sealed class LaterObjectsReport
{
    /// <summary>The versions that were added.</summary>
    public long Added { get; internal set; }

    /// <summary>The versions that were removed, because their blobs are deleted.</summary>
    public long Removed { get; internal set; }

    /// <summary>The versions that were removed, because the deletion log has them.</summary>
    public long Deleted { get; internal set; }

    /// <summary>The keys of such versions that stay, for a lock, a lost successor or a lost copy.</summary>
    public ISet<string> StillLive { get; } = new SortedSet<string>(StringComparer.Ordinal);

    public RecoveryNotes Notes { get; } = new();

    public ISet<string> DeletedBuckets { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>Whether a part of the deletion log could not be read, so that none of it was used.</summary>
    public bool AreDeletionsUnknown { get; internal set; }

    /// <summary>The versions that stay although their blobs are not found, or deleted under a lock.</summary>
    public long WithoutContent { get; internal set; }

    /// <summary>The versions of the source, without delete markers.</summary>
    public long Checked { get; internal set; }

    /// <summary>Whether the blob of any of them was read, be it live or deleted.</summary>
    public bool HasFoundAny { get; internal set; }

    /// <summary>Whether the source has objects, and the disks all answer and have no blob of its store.</summary>
    public bool HasNoContent => Checked > 0 && !HasFoundAny && Added == 0 && Unlisted.Count == 0;

    /// <summary>The later blobs that could not be read.</summary>
    public long Unreadable { get; internal set; }

    /// <summary>The later blobs of other stores and of deleted buckets.</summary>
    public long Foreign { get; internal set; }

    /// <summary>The keys whose current version is a write that the source may have refused.</summary>
    public ISet<string> UncertainAdded { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>The keys that lack such a write, although it may have been acknowledged.</summary>
    public ISet<string> UncertainLeftOut { get; } = new SortedSet<string>(StringComparer.Ordinal);

    public ISet<string> CreatedBuckets { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>The buckets whose later blobs show that versioning or object lock was enabled.</summary>
    public ISet<string> ChangedBuckets { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>The later buckets that could not be created, as when a restored one with keys has the name.</summary>
    public ISet<string> RefusedBuckets { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>The partitions of which too few replicas answered to read a blob.</summary>
    public ISet<PartitionId> Unlisted { get; } = new HashSet<PartitionId>();
}
