namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// All of a shard at one moment: newest changes, the generation being folded, and the leaves below both. Immutable;
/// a reader takes one reference and has a consistent state at <see cref="AppliedIndex"/>.
/// </summary>
/// <param name="ImmutableIndex">The state of <paramref name="Immutable"/> over the folded leaves is the state at this
/// index.</param>
internal sealed record ShardView(
    Memtable Active, Memtable Immutable, LeafDirectory Directory, long AppliedIndex, long ImmutableIndex)
{
    public int MemtableCount => Active.Count + Immutable.Count;

    public long MemtableBytes => Active.MemoryBytes + Immutable.MemoryBytes;
}
