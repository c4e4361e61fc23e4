using Ambry.Log;

namespace Ambry.Store.Inspection;

/// <summary>A log record, decoded where possible.</summary>
/// <param name="Entry">The expected index entry; null if the record is damaged or not a store record of a known
/// version.</param>
/// <param name="IsErased">Its content was overwritten with zeros.</param>
/// <param name="Shard">The shard of a metadata store batch; null for other records.</param>
public sealed record InspectedStoreRecord(InspectedRecord Log, InspectedEntry? Entry, bool IsErased, int? Shard);
