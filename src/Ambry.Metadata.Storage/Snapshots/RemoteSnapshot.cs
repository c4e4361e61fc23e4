using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The snapshot being read on another member is lost, or never came to be: begin anew, or give up.</summary>
internal sealed class SnapshotLostException(string message) : IOException(message);

/// <summary>
/// A snapshot on another member. A call that fails is repeated while the session is there, however the connection came
/// to grief. Everything is bounded. One reader at a time.
/// </summary>
internal sealed class RemoteSnapshot : IShardSnapshot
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

    /// <summary>Asks the members in turn, beginning at a place in their list.</summary>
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

            // The pause grows with the rounds: a member that refuses says nothing about the next one.
            await reading.PauseAsync(failures / sources.Count, token).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// One with everything that was answered before the call: a follower may be behind, so whoever leads gives it.
    /// </summary>
    /// <exception cref="SnapshotLostException">No member gives one.</exception>
    public static async ValueTask<IShardSnapshot> OpenAsync(
        SnapshotReading reading, int shard, IReadOnlyList<DataNodeId> sources, CancellationToken token)
    {
        var wanted = new OpenSnapshot(shard, MustBeCurrent: true);
        var (error, snapshot) = await TryOpenAsync(reading, wanted, sources, first: 0, token).ConfigureAwait(false);
        return snapshot ?? throw new SnapshotLostException($"No member gives a snapshot of shard {shard}: {error}.");
    }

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

    /// <exception cref="SnapshotLostException">The session is gone, or the member does not answer.</exception>
    /// <exception cref="CorruptRecordException">What is stored there is damaged.</exception>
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

    /// <summary>Lets it go, out of courtesy: without that the session ends by itself.</summary>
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
