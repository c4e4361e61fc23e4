using System.Collections.Concurrent;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Applies committed entries to a shard's state in order, in one loop, and delivers outcomes to local proposers. Thread
/// safe; <see cref="PauseAsync"/> grants exclusive use of the state machine.
/// </summary>
internal sealed class RaftApplier(
    RaftLogState log, IShardState state, BucketCache buckets, Action<Exception> onFailed) : IAsyncDisposable
{
    private const int ReadBytesMax = 1 << 20;

    private readonly ConcurrentDictionary<BatchId, Expectation> _expected = new();
    private readonly ShardMachine _machine = new(state, buckets);
    private readonly SemaphoreSlim _gate = new(1, 1);
    private CancellationTokenSource _stop = new();
    private Task _loop = Task.CompletedTask;

    // Guarded by _gate. The loop itself applied every entry after _unbrokenFrom, up to the one in _last.
    private long _unbrokenFrom;
    private (long Index, long Term) _last;

    public ShardMachine Machine => _machine;

    public MetadataMetrics Metrics { get; init; } = MetadataMetrics.None;

    /// <summary>Call once, and again after each <see cref="StopAsync"/>.</summary>
    public void Start()
    {
        var token = _stop.Token;
        _loop = Task.Run(() => RunAsync(token), CancellationToken.None);
    }

    /// <summary>Stops the loop unless it has already failed. The next start determines where it resumes.</summary>
    public async ValueTask StopAsync()
    {
        using var stopped = _stop;
        _stop = new CancellationTokenSource();
        await stopped.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
    }

    /// <summary>
    /// The outcomes of a batch that is about to be proposed in a term, once it is applied here. NoLeader if it can
    /// never be applied, and Unavailable when this member has stopped applying.
    /// </summary>
    public Task<BatchResult> ExpectAsync(BatchId id, long term) =>
        _expected.GetOrAdd(id, new Expectation(term, log.Applied.Value)).Result.Task;

    public void Forget(BatchId id) => _expected.TryRemove(id, out _);

    /// <summary>Ends every wait with an unknown outcome.</summary>
    public void ForgetAll()
    {
        foreach (var id in _expected.Keys)
        {
            if (_expected.TryRemove(id, out var waiting))
            {
                waiting.Result.TrySetResult(BatchResult.Failed(MetadataError.Unavailable));
            }
        }
    }

    /// <summary>Nothing is applied until the result is disposed.</summary>
    public async ValueTask<IDisposable> PauseAsync(CancellationToken token)
    {
        await _gate.WaitAsync(token).ConfigureAwait(false);
        return new Pause(_gate);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _stop.Dispose();
        ForgetAll();
    }

    private async Task RunAsync(CancellationToken token)
    {
        try
        {
            while (true)
            {
                await log.Committed.WaitAsync(log.Applied.Value + 1, token).ConfigureAwait(false);
                await _gate.WaitAsync(token).ConfigureAwait(false);
                try
                {
                    await ApplySomeAsync(token).ConfigureAwait(false);
                }
                finally
                {
                    _gate.Release();
                }
            }
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            log.Applied.Fail(new OperationCanceledException("The shard is closing."));
        }
        catch (Exception failure)
        {
            // A failed log, a failed state or a broken invariant: this member's copy stops.
            log.Applied.Fail(failure);
            ForgetAll();
            onFailed(failure);
        }
    }

    private async ValueTask ApplySomeAsync(CancellationToken token)
    {
        long from = log.Applied.Value + 1;
        long to = log.Committed.Value;
        if (to < from)
        {
            return;
        }

        if (from != _last.Index + 1)
        {
            _unbrokenFrom = from - 1;
        }

        foreach (var entry in await log.Log.ReadAsync(from, to, ReadBytesMax, token).ConfigureAwait(false))
        {
            await ApplyAsync(entry, token).ConfigureAwait(false);
            log.Applied.Advance(entry.Index);
            if (entry.Term > _last.Term)
            {
                RefuseOlderThan(entry.Term);
            }

            _last = (entry.Index, entry.Term);
        }
    }

    /// <summary>
    /// Terms never fall along the log, so no batch of an older term follows. One that has not been seen was overwritten
    /// and may be sent again, unless an installed snapshot may contain it.
    /// </summary>
    private void RefuseOlderThan(long term)
    {
        foreach (var (id, waiting) in _expected)
        {
            if (waiting.Term < term && _expected.TryRemove(id, out _))
            {
                var error = waiting.AppliedBefore >= _unbrokenFrom ? MetadataError.NoLeader : MetadataError.Unavailable;
                waiting.Result.TrySetResult(BatchResult.Failed(error));
            }
        }
    }

    private async ValueTask ApplyAsync(RaftLogEntry entry, CancellationToken token)
    {
        if (entry.Kind != RaftLogKinds.Batch)
        {
            state.Apply(entry.Index, []);
            return;
        }

        // Apply even without room: the entry is committed, and waiting for disk space would block reads.
        await state.WaitForRoomAsync(token).ConfigureAwait(false);
        var id = BatchEnvelope.Decode(entry.Payload, out var batch);
        long begun = Metrics.Now;
        var applying = _machine.ApplyAsync(entry.Index, batch, token);
        Metrics.Applied(begun);
        var outcomes = await applying.ConfigureAwait(false);
        if (_expected.TryRemove(id, out var waiting))
        {
            waiting.Result.TrySetResult(BatchResult.Applied(outcomes));
        }
    }

    /// <param name="AppliedBefore">The batch's entry, if it gets one, comes after this index.</param>
    private sealed record Expectation(long Term, long AppliedBefore)
    {
        public TaskCompletionSource<BatchResult> Result { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Pause(SemaphoreSlim gate) : IDisposable
    {
        public void Dispose() => gate.Release();
    }
}
