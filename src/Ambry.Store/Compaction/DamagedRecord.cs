using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Store.Compaction;

/// <summary>A corrupt record, with the task that found it and the time.</summary>
public sealed record DamagedRecord(
    BlobId Id, StoreRecordKind Kind, long Lsn, LogPosition Position, string Reason, DateTimeOffset FoundAt);
