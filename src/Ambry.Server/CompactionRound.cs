using Ambry.Protocol;

namespace Ambry.Server;

/// <summary>The result of one compaction round for one store.</summary>
/// <param name="Error">Why the round ended early; None if the policy chose nothing more.</param>
/// <param name="UsedBytes">The store's used capacity after the round.</param>
public readonly record struct StoreCompaction(
    PartitionId Partition, PeerError Error, int Cycles, long BytesCopied, long BytesFreed, long UsedBytes);

/// <summary>The result of one compaction round for a node's stores.</summary>
public sealed record CompactionRound(IReadOnlyList<StoreCompaction> Stores)
{
    public int Cycles => Stores.Sum(s => s.Cycles);

    public long BytesCopied => Stores.Sum(s => s.BytesCopied);

    public long BytesFreed => Stores.Sum(s => s.BytesFreed);

    public int Failed => Stores.Count(s => s.Error != PeerError.None);
}
