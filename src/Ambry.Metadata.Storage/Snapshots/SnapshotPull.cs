using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The progress of a pull. The pull writes it; any thread may read.</summary>
internal sealed class PullProgress
{
    private long _items;
    private long _bytes;
    private long _index = long.MaxValue;

    /// <summary>The snapshot's index; <see cref="long.MaxValue"/> until it is known.</summary>
    public long Index => Interlocked.Read(ref _index);

    public long Items => Interlocked.Read(ref _items);

    /// <summary>The bytes of keys and values since the last restart.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public void Begin(long index)
    {
        Interlocked.Exchange(ref _index, index);
        Interlocked.Exchange(ref _items, 0);
        Interlocked.Exchange(ref _bytes, 0);
    }

    public void Add(IReadOnlyList<ShardItem> items)
    {
        Interlocked.Add(ref _items, items.Count);
        Interlocked.Add(ref _bytes, items.Sum(item => (long)item.Key.Length + item.Value.Length));
    }
}

/// <param name="Error">None, or why the pull failed. A failed pull leaves nothing behind.</param>
internal readonly record struct PullOutcome(SnapshotError Error, InstalledSnapshot At);

/// <summary>
/// Pulls a shard's snapshot from another Raft member into an import. Resumes from the last key while the session
/// exists, and otherwise restarts from the next member. Retries and waits are bounded. Thread safe.
/// </summary>
internal sealed class SnapshotPull(SnapshotReading reading)
{
    /// <param name="sources">At least one member; the first is preferred.</param>
    /// <param name="beginImport">Starts an import into an empty folder; called again after a restart.</param>
    /// <exception cref="IOException">The local disk failed or is full.</exception>
    public async ValueTask<PullOutcome> RunAsync(
        int shard,
        IReadOnlyList<DataNodeId> sources,
        Func<CancellationToken, ValueTask<IShardImport>> beginImport,
        PullProgress progress,
        CancellationToken token)
    {
        // Any committed state will do: the log supplies the rest.
        var wanted = new OpenSnapshot(shard, MustBeCurrent: false);
        for (int attempt = 0; ; attempt++)
        {
            var (error, opened) = await RemoteSnapshot.TryOpenAsync(reading, wanted, sources, attempt, token)
                .ConfigureAwait(false);
            if (opened is null)
            {
                return new PullOutcome(error, default);
            }

            await using var snapshot = opened;
            SnapshotLog.PullBegun(reading.Logger, shard, snapshot.From, snapshot.Index);
            progress.Begin(snapshot.Index);
            error = await CopyAsync(snapshot, beginImport, progress, token).ConfigureAwait(false);
            if (error == SnapshotError.None)
            {
                SnapshotLog.PullDone(reading.Logger, shard, progress.Items, progress.Bytes, snapshot.From);
                return new PullOutcome(SnapshotError.None, snapshot.At);
            }

            SnapshotLog.PullRetried(reading.Logger, shard, snapshot.From, error);
            if (attempt >= reading.Options.RestartsMax)
            {
                return new PullOutcome(error, default);
            }

            await reading.PauseAsync(attempt, token).ConfigureAwait(false);
        }
    }

    private async ValueTask<SnapshotError> CopyAsync(
        RemoteSnapshot snapshot,
        Func<CancellationToken, ValueTask<IShardImport>> beginImport,
        PullProgress progress,
        CancellationToken token)
    {
        await using var import = await beginImport(token).ConfigureAwait(false);
        ReadOnlyMemory<byte> after = default;
        while (true)
        {
            var page = await snapshot.TryReadAsync(after, reading.Options.PageBytes, token).ConfigureAwait(false);
            if (page.Error != SnapshotError.None)
            {
                return page.Error;
            }

            if (page.Items.Count == 0)
            {
                await import.CompleteAsync(snapshot.Index, token).ConfigureAwait(false);
                return SnapshotError.None;
            }

            await import.AppendAsync(page.Items, token).ConfigureAwait(false);
            progress.Add(page.Items);
            after = page.Items[^1].Key;
        }
    }
}
