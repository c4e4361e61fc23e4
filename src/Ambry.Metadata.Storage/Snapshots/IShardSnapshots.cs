namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// A state that can be read as it was at one moment while it goes on changing, and replaced as a whole. Thread safe.
/// </summary>
internal interface IShardSnapshots
{
    /// <summary>Everything folded so far, held until disposed. Holding costs disk space, not memory.</summary>
    ValueTask<IShardSnapshot> TakeAsync(CancellationToken token);
}

/// <summary>A shard as it was at one index, in key order. One reader at a time.</summary>
internal interface IShardSnapshot : IAsyncDisposable
{
    /// <summary>Of the last log entry in it.</summary>
    long Index { get; }

    /// <summary>
    /// The items behind a key (empty for the first), about <paramref name="bytesMax"/> of them; none at the end. May be
    /// asked again for the same place.
    /// </summary>
    ValueTask<IReadOnlyList<ShardItem>> ReadAsync(ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token);
}

/// <summary>Makes a shard's folder out of items in key order. Until completed it is no shard; disposed before, it
/// leaves
/// nothing.</summary>
internal interface IShardImport : IAsyncDisposable
{
    /// <exception cref="ArgumentException">The keys do not rise.</exception>
    ValueTask AppendAsync(IReadOnlyList<ShardItem> items, CancellationToken token);

    /// <summary>Makes the folder durable, with the index of the last entry in it.</summary>
    ValueTask CompleteAsync(long index, CancellationToken token);
}
