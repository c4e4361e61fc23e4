namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// A state that supports point-in-time reads during changes, and replacement as a whole. Thread safe.
/// </summary>
internal interface IShardSnapshots
{
    /// <summary>Pins everything flushed so far until the snapshot is disposed. Costs disk space, not memory.</summary>
    ValueTask<IShardSnapshot> TakeAsync(CancellationToken token);

    /// <summary>
    /// The same for everything applied so far, without waiting for a flush. Costs the memory of one memtable too.
    /// </summary>
    ValueTask<IShardSnapshot> CaptureAsync(CancellationToken token) => TakeAsync(token);
}

/// <summary>A shard as it was at one index, in key order. One reader at a time.</summary>
internal interface IShardSnapshot : IAsyncDisposable
{
    /// <summary>The index of the snapshot's last log entry.</summary>
    long Index { get; }

    /// <summary>
    /// Reads about <paramref name="bytesMax"/> of items after a key (empty for the start); none at the end. A read may
    /// be repeated.
    /// </summary>
    ValueTask<IReadOnlyList<ShardItem>> ReadAsync(ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token);
}

/// <summary>
/// Builds a shard's folder from items in key order. The shard is invalid until completed; disposing earlier leaves
/// nothing behind.
/// </summary>
internal interface IShardImport : IAsyncDisposable
{
    /// <exception cref="ArgumentException">The keys are not ascending.</exception>
    ValueTask AppendAsync(IReadOnlyList<ShardItem> items, CancellationToken token);

    /// <summary>Makes the folder durable, with the index of the last entry in it.</summary>
    ValueTask CompleteAsync(long index, CancellationToken token);
}
