namespace Ambry.Store.Compaction;

/// <summary>Whether compaction keeps a record, or why it drops it.</summary>
internal enum CompactionDecision : byte
{
    Keep = 0,

    /// <summary>A newer record supersedes this one.</summary>
    Superseded = 1,

    /// <summary>The blob is deleted and its retention has expired.</summary>
    Deleted = 2,

    /// <summary>The blob has expired and the grace period has passed.</summary>
    Expired = 3,

    /// <summary>An obsolete tombstone, or an update of a blob that no longer exists.</summary>
    Orphaned = 4,
}
