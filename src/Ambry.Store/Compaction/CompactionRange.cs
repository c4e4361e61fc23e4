namespace Ambry.Store.Compaction;

/// <summary>
/// The adjacent sealed segments that a policy chose, identified by LSN range because compaction preserves LSNs.
/// </summary>
public readonly record struct CompactionRange(long FirstLsn, long LastLsn);
