namespace Ambry.Metadata.Shards;

/// <summary>
/// The ordered, durable log of one shard. Indexes increase from entry to entry, not always by one. One appender at a
/// time; the rest is thread safe.
/// </summary>
internal interface IShardLog
{
    /// <summary>Whether this Raft member may serve reads now without contacting the others.</summary>
    bool HasLease { get; }

    /// <summary>Appends a batch; completes when it is durable and will never be rolled back.</summary>
    /// <returns>Its index.</returns>
    /// <exception cref="Ambry.Log.LogFullException">There is no room; nothing was written and later appends may
    /// succeed.</exception>
    /// <exception cref="IOException">The outcome is unknown; the shard must stop.</exception>
    ValueTask<long> AppendAsync(ReadOnlyMemory<byte> batch, CancellationToken token);

    /// <summary>Reads the durable entries from an index on. An entry's memory is valid until the next step.</summary>
    IAsyncEnumerable<ShardLogEntry> ReadFromAsync(long index, CancellationToken token);

    /// <summary>Entries below the index are not needed by this shard any more.</summary>
    ValueTask TruncateBelowAsync(long index, CancellationToken token);

    /// <summary>
    /// The index that must be applied before a read that starts now is served; null if this member cannot determine it.
    /// </summary>
    ValueTask<long?> ReadBarrierAsync(CancellationToken token);
}

internal readonly record struct ShardLogEntry(long Index, ReadOnlyMemory<byte> Batch);
