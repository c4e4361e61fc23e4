using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Brings this member's shards in sync from another member's snapshots. Pulls a few shards at a time in the background,
/// and swaps when the group retries. A snapshot still staged at shutdown is removed at the next opening and pulled
/// again. Thread safe.
/// </summary>
internal sealed class GroupSnapshots : IGroupSnapshots, IAsyncDisposable
{
    /// <summary>Shards pulled at once: the disk handles two well, and a leader has other followers.</summary>
    private const int PullsMax = 2;

    private readonly Func<int, SwappableShardState?> _find;
    private readonly SnapshotPull _pull;
    private readonly DataNodeId _self;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly Dictionary<int, Staging> _stagings = [];
    private readonly SemaphoreSlim _places = new(PullsMax);
    private readonly CancellationTokenSource _stop = new();

    /// <param name="find">The state of a shard here; null when it is not open.</param>
    public GroupSnapshots(
        Func<int, SwappableShardState?> find, SnapshotPull pull, DataNodeId self, ILogger<GroupSnapshots> logger)
    {
        (_find, _pull, _self, _logger) = (find, pull, self, logger);
    }

    /// <summary>The progress of running and staged pulls.</summary>
    public IReadOnlyList<(int Shard, long Bytes, bool IsStaged)> Progress
    {
        get
        {
            lock (_gate)
            {
                return [.. _stagings.Select(one => (one.Key, one.Value.Progress.Bytes, one.Value.Staged is not null))];
            }
        }
    }

    public ValueTask<InstalledSnapshot?> TryInstallAsync(SnapshotReference reference, CancellationToken token) =>
        _find(reference.Shard) is { } state
            ? TryInstallAsync(reference, state, state.AppliedIndex + 1, token)
            : ValueTask.FromResult<InstalledSnapshot?>(null);

    /// <summary>
    /// Like <see cref="TryInstallAsync(SnapshotReference, CancellationToken)"/>, for a shard whose local state is lost.
    /// Accepts any snapshot that the log continues from.
    /// </summary>
    /// <param name="oldest">The last compacted index of the shard's log.</param>
    public ValueTask<InstalledSnapshot?> TryReplaceAsync(
        SnapshotReference reference, long oldest, CancellationToken token) =>
        _find(reference.Shard) is { } state
            ? TryInstallAsync(reference, state, oldest, token)
            : ValueTask.FromResult<InstalledSnapshot?>(null);

    /// <summary>Whether a snapshot of the shard is being fetched or awaits installation.</summary>
    public bool IsStaging(int shard)
    {
        lock (_gate)
        {
            return _stagings.ContainsKey(shard);
        }
    }

    /// <summary>
    /// The index of the snapshot that is being fetched or awaits installation; the log is needed from there on.
    /// <see cref="long.MaxValue"/> for none.
    /// </summary>
    public long NeededFrom(int shard)
    {
        lock (_gate)
        {
            return _stagings.TryGetValue(shard, out var staging) ? staging.Progress.Index : long.MaxValue;
        }
    }

    /// <summary>Ends the fetch of a shard whose group has stopped.</summary>
    public async ValueTask AbandonAsync(int shard)
    {
        Staging? staging;
        lock (_gate)
        {
            _stagings.Remove(shard, out staging);
        }

        if (staging is not null)
        {
            await staging.Abandoned.CancelAsync().ConfigureAwait(false);
            await staging.Running.ConfigureAwait(false);
        }
    }

    public ValueTask<InstalledSnapshot?> FindInstalledAsync(int shard, CancellationToken token) =>
        ValueTask.FromResult(_find(shard)?.Installed);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        Task[] running;
        lock (_gate)
        {
            running = [.. _stagings.Values.Select(staging => staging.Running)];
        }

        await Task.WhenAll(running).ConfigureAwait(false);
        _stop.Dispose();
    }

    private async ValueTask<InstalledSnapshot?> TryInstallAsync(
        SnapshotReference reference, SwappableShardState state, long oldest, CancellationToken token)
    {
        if (Ready(reference, state) is not { Staged: { } staged } staging)
        {
            return null;
        }

        bool isOver = true;
        try
        {
            if (staged.Index < oldest)
            {
                await state.DropImportAsync(token).ConfigureAwait(false);
                return null;
            }

            if (staged.Index > reference.Index)
            {
                // The leader's next request will carry a higher applied index.
                isOver = false;
                return null;
            }

            isOver = await state.TrySwapAsync(staged, token).ConfigureAwait(false);
            return isOver ? staged : null;
        }
        catch (OperationCanceledException)
        {
            isOver = false;
            throw;
        }
        finally
        {
            Return(reference.Shard, staging, isOver);
        }
    }

    /// <summary>
    /// Claims a finished staging that no other caller is installing. Otherwise ensures that one is in progress and
    /// returns null.
    /// </summary>
    private Staging? Ready(SnapshotReference reference, SwappableShardState state)
    {
        lock (_gate)
        {
            if (_stop.IsCancellationRequested)
            {
                return null;
            }

            if (_stagings.TryGetValue(reference.Shard, out var staging))
            {
                if (staging.Staged is null || staging.IsTaken)
                {
                    return null;
                }

                staging.IsTaken = true;
                return staging;
            }

            staging = new Staging();
            _stagings.Add(reference.Shard, staging);
            staging.Running = Task.Run(() => StageAsync(reference, state, staging));
            return null;
        }
    }

    private void Return(int shard, Staging staging, bool isOver)
    {
        lock (_gate)
        {
            staging.IsTaken = false;
            if (isOver)
            {
                _stagings.Remove(shard);
            }
        }
    }

    private async Task StageAsync(SnapshotReference reference, SwappableShardState state, Staging staging)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, staging.Abandoned.Token);
        InstalledSnapshot? staged = null;
        try
        {
            await _places.WaitAsync(stop.Token).ConfigureAwait(false);
            try
            {
                staged = await PullAsync(reference, state, staging.Progress, stop.Token).ConfigureAwait(false);
            }
            finally
            {
                _places.Release();
            }
        }
        catch (Exception fault) when (fault is not OperationCanceledException)
        {
            // The top of the background work.
            SnapshotLog.PullFailed(_logger, reference.Shard, fault);
        }
        catch (OperationCanceledException)
        {
            staged = null;
        }

        lock (_gate)
        {
            staging.Staged = staged;
            if (staged is null)
            {
                _stagings.Remove(reference.Shard);
            }
        }
    }

    private async ValueTask<InstalledSnapshot?> PullAsync(
        SnapshotReference reference, SwappableShardState state, PullProgress progress, CancellationToken stop)
    {
        DataNodeId[] others = [.. reference.Members.Where(one => one != reference.Source && one != _self)];
        var outcome = await _pull.RunAsync(
            reference.Shard,
            [reference.Source, .. others],
            async token => await state.BeginImportAsync(token).ConfigureAwait(false),
            progress,
            stop).ConfigureAwait(false);
        if (outcome.Error == SnapshotError.None)
        {
            return outcome.At;
        }

        SnapshotLog.PullFailed(
            _logger, reference.Shard, new IOException($"No member gave its state: {outcome.Error}."));
        return null;
    }

    private sealed class Staging
    {
        public PullProgress Progress { get; } = new();

        public CancellationTokenSource Abandoned { get; } = new();

        public Task Running { get; set; } = Task.CompletedTask;

        public InstalledSnapshot? Staged { get; set; }

        public bool IsTaken { get; set; }
    }
}
