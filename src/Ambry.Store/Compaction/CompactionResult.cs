using Ambry.Protocol;

namespace Ambry.Store.Compaction;

/// <summary>The result of one compaction cycle. If <paramref name="Error"/> is set, the cycle had no effect.</summary>
/// <param name="CompactedThrough">The next cycle of the same range starts above this LSN.</param>
/// <param name="IsRangeDone">Whether the range is finished; a full target ends a cycle early.</param>
/// <param name="BytesFreed">The capacity that the cycle freed.</param>
/// <param name="RecordsDamaged">Records that were copied with a part that fails its checksum.</param>
public readonly record struct CompactionResult(
    PeerError Error,
    long CompactedThrough = 0,
    bool IsRangeDone = true,
    long RecordsKept = 0,
    long RecordsDropped = 0,
    long BytesCopied = 0,
    long BytesFreed = 0,
    long RecordsDamaged = 0);
