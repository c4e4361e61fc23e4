using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Store.Compaction;

/// <summary>A corrupt record, with the reason and the time it was found.</summary>
public sealed record DamagedRecord(
    BlobId Id, StoreRecordKind Kind, long Lsn, LogPosition Position, string Reason, DateTimeOffset FoundAt);
