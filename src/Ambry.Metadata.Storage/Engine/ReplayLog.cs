namespace Ambry.Metadata.Storage.Engine;

/// <summary>An engine's view of the log that is replayed into it.</summary>
/// <param name="OldestIndex">The log's oldest entry, or the next index if it is empty. Determines whether a damaged
/// shard can be rebuilt from scratch.</param>
/// <param name="SyncAsync">Makes the log durable up to everything that was appended: a shard's files must never be
/// ahead of it, or a power cut leaves a log that ends before them.</param>
internal readonly record struct ReplayLog(long OldestIndex, Func<CancellationToken, ValueTask> SyncAsync)
{
    /// <summary>
    /// Whether the shard has other replicas. If so, a lost shard opens as failed and is fetched from them.
    /// </summary>
    public bool HasOtherCopies { get; init; }
}
