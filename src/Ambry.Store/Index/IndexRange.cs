namespace Ambry.Store.Index;

/// <summary>
/// The range that an index segment covers: every live record from the first to the last LSN, all in one log segment. An
/// LSN without an entry has no record. Immutable.
/// </summary>
internal readonly record struct IndexRange(long FirstLsn, long LastLsn, uint LogSegment);
