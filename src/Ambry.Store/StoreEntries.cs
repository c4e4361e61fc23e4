using Ambry.Protocol;

namespace Ambry.Store;

/// <summary>
/// All remaining records above a token and up to <paramref name="CoveredTo"/>, in LSN order. Empty if the caller is in
/// sync or only dropped records follow.
/// </summary>
/// <param name="CoveredTo">The next token: the last entry's LSN, or higher if compaction left a gap. The old token
/// after an error.</param>
public readonly record struct StoreEntries(PeerError Error, IReadOnlyList<StoreEntry> Entries, long CoveredTo);
