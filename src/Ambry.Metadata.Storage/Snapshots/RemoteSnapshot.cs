using Ambry.Log;
using Ambry.Metadata.Cuts;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>A remote snapshot was lost or could not be opened. The caller restarts or gives up.</summary>
internal sealed class SnapshotLostException(string message) : IOException(message);

/// <summary>
/// A snapshot on another Raft member. Failed calls are retried while the session exists, whatever the connection fault.
/// Retries and waits are bounded. One reader at a time.
/// </summary>
internal sealed class RemoteSnapshot : IShardHold
{
    private readonly SnapshotReading _reading;
    private readonly int _shard;
    private readonly SnapshotOpened _opened;

    private RemoteSnapshot(SnapshotReading reading, int shard, DataNodeId from, SnapshotOpened opened)
    {
        (_reading, _shard, From, _opened) = (reading, shard, from, opened);
    }

    public DataNodeId From { get; }

    public InstalledSnapshot At => _opened.At;

    public long Index => _opened.At.Index;

    /// <summary>Tries the members in turn, starting at a given position in the list.</summary>
    public static async ValueTask<(SnapshotError Error, RemoteSnapshot? Snapshot)> TryOpenAsync(
        SnapshotReading reading,
        OpenSnapshot wanted,
        IReadOnlyList<DataNodeId> sources,
        int first,
        CancellationToken token)
    {
        int shard = wanted.Shard;
        for (int failures = 0; ; failures++)
        {
            var from = sources[(first + failures) % sources.Count];
            var opened = await reading.Transport
                .OpenAsync(from, shard, wanted.MustBeCurrent, token).ConfigureAwait(false);
            if (opened.Error == SnapshotError.None)
            {
                return (SnapshotError.None, new RemoteSnapshot(reading, shard, from, opened));
            }

            SnapshotLog.PullRetried(reading.Logger, shard, from, opened.Error);
            if (failures >= reading.Options.FailuresMax)
            {
                return (opened.Error, null);
            }

            // Back off per round: one member's refusal implies nothing about the next.
            await reading.PauseAsync(failures / sources.Count, token).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Opens a snapshot with every change acknowledged before the call. The leader serves it, because a follower may
    /// lag.
    /// </summary>
    /// <exception cref="SnapshotLostException">No member provides a snapshot.</exception>
    public static async ValueTask<IShardSnapshot> OpenAsync(
        SnapshotReading reading, int shard, IReadOnlyList<DataNodeId> sources, CancellationToken token)
    {
        var wanted = new OpenSnapshot(shard, MustBeCurrent: true);
        var (error, snapshot) = await TryOpenAsync(reading, wanted, sources, first: 0, token).ConfigureAwait(false);
        return snapshot ?? throw new SnapshotLostException($"No member gives a snapshot of shard {shard}: {error}.");
    }

    /// <summary>Asks each member once and without a wait, because the other shards are paused meanwhile.</summary>
    /// <exception cref="SnapshotLostException">No member leads the shard.</exception>
    public static async ValueTask<IShardHold> HoldAsync(
        SnapshotReading reading, int shard, IReadOnlyList<DataNodeId> sources, CancellationToken token)
    {
        DataNodeId? older = null;
        foreach (var from in sources)
        {
            var opened = await reading.Transport.HoldAsync(from, shard, token).ConfigureAwait(false);
            if (opened.Error == SnapshotError.None)
            {
                return new RemoteSnapshot(reading, shard, from, opened);
            }

            older ??= opened.Error == SnapshotError.BadRequest ? from : null;
        }

        throw older is null
            ? new SnapshotLostException($"No member pauses shard {shard}.")
            : new OlderReleaseException($"{older} runs an older release. Finish the upgrade first.");
    }

    public ValueTask<bool> ResumeAsync(CancellationToken token) =>
        _reading.Transport.ResumeAsync(From, _opened.Session, token);

    public async ValueTask<SnapshotPage> TryReadAsync(
        ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token)
    {
        for (int failures = 0; ; failures++)
        {
            var page = await _reading.Transport.ReadAsync(From, _opened.Session, after, bytesMax, token)
                .ConfigureAwait(false);
            if (page.Error != SnapshotError.Unavailable || failures >= _reading.Options.FailuresMax)
            {
                return page;
            }

            SnapshotLog.PullRetried(_reading.Logger, _shard, From, page.Error);
            await _reading.PauseAsync(failures, token).ConfigureAwait(false);
        }
    }

    /// <exception cref="SnapshotLostException">The session is gone, or the member does not respond.</exception>
    /// <exception cref="CorruptRecordException">The member's data is damaged.</exception>
    public async ValueTask<IReadOnlyList<ShardItem>> ReadAsync(
        ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token)
    {
        var page = await TryReadAsync(after, bytesMax, token).ConfigureAwait(false);
        return page.Error switch
        {
            SnapshotError.None => page.Items,
            SnapshotError.Damaged => throw new CorruptRecordException($"Shard {_shard} is damaged on {From}."),
            _ => throw new SnapshotLostException($"The snapshot of shard {_shard} on {From} is lost: {page.Error}."),
        };
    }

    /// <summary>Closes the session on a best-effort basis; otherwise it expires.</summary>
    public async ValueTask DisposeAsync()
    {
        using var late = new CancellationTokenSource(_reading.Options.PauseMax, _reading.Time);
        try
        {
            await _reading.Transport.CloseAsync(From, _opened.Session, late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return;
        }
    }
}
