namespace Ambry.Protocol;

/// <summary>The operation of a store record; the values are stored and never change.</summary>
public enum StoreRecordKind : byte
{
    Put = 1,
    Delete = 2,
    TtlUpdate = 3,
    Undelete = 4,
}

/// <summary>A record as replication sees it: the operation, the blob and the position in the store's order.</summary>
/// <param name="Lsn">The position in this replica's order; the replication token of everything up to here.</param>
/// <param name="OperationTime">When the blob was created, changed or deleted.</param>
/// <param name="ExpiresAt">The blob's expiry as of this record; null for never. A delete has either null (unspecified)
/// or the expiry that an undelete restores, where the maximum time means never.</param>
/// <param name="SizeBytes">Bytes of content of a put; 0 for others.</param>
/// <param name="ContentCrc">CRC-32C of the content of a put; 0 for others.</param>
public readonly record struct StoreEntry(
    long Lsn,
    BlobId Id,
    StoreRecordKind Kind,
    ushort LifeVersion,
    DateTimeOffset OperationTime,
    DateTimeOffset? ExpiresAt,
    int SizeBytes,
    uint ContentCrc);
