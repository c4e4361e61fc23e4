using Ambry.Protocol;

namespace Ambry.Server;

/// <summary>
/// A page of a replica's records in LSN order. Merging all pages by blob gives the replica's contents.
/// </summary>
/// <param name="Error">Why there are no records. If set, the other fields are meaningless.</param>
/// <param name="Incarnation">The store's incarnation. Pages of different ones cannot be combined.</param>
/// <param name="NextLsn">Where the next page begins.</param>
/// <param name="LastLsn">The newest record's LSN, which the last page reaches.</param>
public sealed record BlobPage(
    PeerError Error, Guid Incarnation, long NextLsn, long LastLsn, IReadOnlyList<BlobRecord> Records);

/// <param name="Content">For a verified put: None if the content is intact, or else the read error. Null if not
/// verified.</param>
public readonly record struct BlobRecord(StoreEntry Entry, PeerError? Content);
