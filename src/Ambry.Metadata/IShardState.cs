namespace Ambry.Metadata;

/// <summary>
/// The ordered bytes a shard's state machine works on: keys in unsigned byte order, up to 1,200 bytes each. Changes
/// come in through <see cref="Apply"/> alone, by one caller at a time, and are visible at once to every later read;
/// reads come from any thread.
/// </summary>
internal interface IShardState : IAsyncDisposable
{
    /// <summary>Of a value, what is there of it after a <see cref="PeekAsync"/>, if it is that long.</summary>
    const int PeekedBytes = 2;

    /// <summary>The index of the newest applied log entry; 0 when empty.</summary>
    long AppliedIndex { get; }

    /// <summary>
    /// The newest index that is durable in this state itself: the log may be cut below it, and replay starts behind it.
    /// </summary>
    long FlushedIndex { get; }

    ValueTask<ReadOnlyMemory<byte>?> GetAsync(ReadOnlyMemory<byte> key, CancellationToken token);

    /// <summary>The first items with <paramref name="from"/> ≤ key &lt; <paramref name="to"/>, in order; an empty
    /// <paramref name="to"/> is no bound.</summary>
    ValueTask<IReadOnlyList<ShardItem>> ScanAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, int limit, CancellationToken token);

    /// <summary>
    /// Scans items that may be large. Each item comes as it is stored or as the scan's projection leaves it.
    /// </summary>
    async ValueTask<ScannedPage> ScanPageAsync(PageScan scan, CancellationToken token)
    {
        var items = await ScanAsync(scan.From, scan.To, scan.Limit, token);
        return new ScannedPage(items, items.Count == scan.Limit);
    }

    /// <summary>
    /// The first item with <paramref name="from"/> ≤ key &lt; <paramref name="to"/>, null when there is none; its value
    /// may be cut short behind <see cref="PeekedBytes"/>. Cheaper than a scan for who steps far at a time.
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

    /// <summary>It has stopped for good and answers nothing any more.</summary>
    bool HasFailed { get; }

    /// <summary>Some of it cannot be read any more: it takes no changes, and such a read fails.</summary>
    bool IsDamaged { get; }

    /// <summary>
    /// Completes when the overlay is small enough to take more; called before an entry with changes is appended.
    /// </summary>
    /// <returns>None, or why waiting would not help now.</returns>
    ValueTask<MetadataError> WaitForRoomAsync(CancellationToken token);

    /// <summary>
    /// Makes everything applied so far durable here, and overwrites what files have left of earlier states beside the
    /// present one. What a snapshot held until now goes at a later call, if something was applied since.
    /// </summary>
    /// <returns>False when it is busy with changes: ask again.</returns>
    ValueTask<bool> TryForgetAsync(CancellationToken token) => ValueTask.FromResult(true);
}

internal readonly record struct ShardItem(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value);

/// <summary>Sets a key, or removes it when <paramref name="Value"/> is null.</summary>
internal readonly record struct ShardChange(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte>? Value);
