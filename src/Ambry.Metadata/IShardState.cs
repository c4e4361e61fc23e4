namespace Ambry.Metadata;

/// <summary>
/// The key-value state of a shard's state machine. Keys have up to 1,200 bytes and sort in unsigned byte order. Only
/// <see cref="Apply"/> changes it, one caller at a time, and every later read sees the change. Any thread may read.
/// </summary>
internal interface IShardState : IAsyncDisposable
{
    /// <summary>The length of the value prefix that <see cref="PeekAsync"/> guarantees.</summary>
    const int PeekedBytes = 2;

    /// <summary>Until its flush, a longer value is read as one whole array, under which a reader may cache.</summary>
    const int PackedBytesMax = 1024;

    /// <summary>The index of the newest applied log entry; 0 when empty.</summary>
    long AppliedIndex { get; }

    /// <summary>
    /// The newest index that is durable in the state itself. The log may be truncated below it, and replay starts after
    /// it.
    /// </summary>
    long FlushedIndex { get; }

    /// <summary>The size of the state's files.</summary>
    long StoredBytes => 0;

    /// <summary>Whether the state is so large that its flushes use a format which older releases lack.</summary>
    bool MayWriteDeltas => false;

    /// <summary>Tells the state that older releases refuse its folder, which its first delta waits for.</summary>
    void AllowDeltas()
    {
    }

    ValueTask<ReadOnlyMemory<byte>?> GetAsync(ReadOnlyMemory<byte> key, CancellationToken token);

    /// <summary>The first items with <paramref name="from"/> ≤ key &lt; <paramref name="to"/>, in order; an empty
    /// <paramref name="to"/> is no bound.</summary>
    ValueTask<IReadOnlyList<ShardItem>> ScanAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, int limit, CancellationToken token);

    /// <summary>Scans items that may be large. Returns each item either as stored or projected.</summary>
    async ValueTask<ScannedPage> ScanPageAsync(PageScan scan, CancellationToken token)
    {
        var items = await ScanAsync(scan.From, scan.To, scan.Limit, token);
        return new ScannedPage(items, items.Count == scan.Limit);
    }

    /// <summary>
    /// The first item with <paramref name="from"/> ≤ key &lt; <paramref name="to"/>, or null. Its value may be
    /// truncated to <see cref="PeekedBytes"/>. Cheaper than a scan for callers that seek far.
    /// </summary>
    async ValueTask<ShardItem?> PeekAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, CancellationToken token)
    {
        var found = await ScanAsync(from, to, limit: 1, token);
        return found.Count > 0 ? found[0] : null;
    }

    /// <summary>
    /// Applies the changes of one log entry atomically. An index at or below the applied one is ignored.
    /// </summary>
    void Apply(long index, IReadOnlyList<ShardChange> changes);

    /// <summary>Whether the state has stopped permanently and serves no requests.</summary>
    bool HasFailed { get; }

    /// <summary>Whether part of the state is unreadable. Reads of that part and all changes fail.</summary>
    bool IsDamaged { get; }

    /// <summary>Completes when the memtable has room. Called before an entry with changes is appended.</summary>
    /// <returns>None, or why waiting would not help now.</returns>
    ValueTask<MetadataError> WaitForRoomAsync(CancellationToken token);

    /// <summary>
    /// Makes all applied changes durable and overwrites the remains of earlier settings in the files. Data that a
    /// snapshot pinned until now is erased by a later call, if an entry was applied in between.
    /// </summary>
    /// <returns>False if the state is busy with changes; the caller should retry.</returns>
    ValueTask<bool> TryForgetAsync(CancellationToken token) => ValueTask.FromResult(true);
}

internal readonly record struct ShardItem(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value);

/// <summary>Sets a key, or removes it when <paramref name="Value"/> is null.</summary>
internal readonly record struct ShardChange(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte>? Value);
