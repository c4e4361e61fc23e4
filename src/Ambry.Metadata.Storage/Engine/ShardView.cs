namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// A shard at one moment: the active memtable, the immutable memtable, and the leaves below both. Immutable; a reader
/// takes one reference and has a consistent state at <see cref="AppliedIndex"/>.
/// </summary>
/// <param name="ImmutableIndex">The log index that <paramref name="Immutable"/> and the flushed leaves together
/// reflect.</param>
internal sealed record ShardView(
    Memtable Active, Memtable Immutable, LeafDirectory Directory, long AppliedIndex, long ImmutableIndex)
{
    public int MemtableCount => Active.Count + Immutable.Count;

    public long MemtableBytes => Active.MemoryBytes + Immutable.MemoryBytes;
}
