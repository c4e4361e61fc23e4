using Ambry.Log;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Shards;

/// <summary>
/// A local shard: appends each batch of its <see cref="CommandLoop"/> to the log, waits until it is durable and applies
/// it. Thread safe; only the loop uses the state machine.
/// </summary>
internal sealed class Shard : IShard
{
    private readonly CommandQueue _queue;
    private readonly IShardLog _log;
    private readonly ILogger _logger;
    private Task _loop = Task.CompletedTask;
    private bool _isLogFull;
    private bool _isAbandoned;
    private volatile bool _isOpen;

    public Shard(
        int number, IShardState state, IShardLog log, BucketCache buckets, ShardLimits limits, ILogger logger)
    {
        Number = number;
        State = state;
        _log = log;
        _logger = logger;
        Machine = new ShardMachine(state, buckets);
        _queue = new CommandQueue(limits);
        Loop = new CommandLoop(_queue, inFlightMax: 1, CommitAsync, Fail);
    }

    public ShardMachine Machine { get; }

    public int Number { get; }

    public IShardState State { get; }

    public CommandLoop Loop { get; }

    /// <summary>Started, not stopped, and its log and state have not failed.</summary>
    public bool IsOpen => _isOpen && !State.HasFailed;

    /// <summary>Applies an entry that was read back from the log; before <see cref="Start"/> only.</summary>
    public async ValueTask ReplayAsync(ShardLogEntry entry, CancellationToken token)
    {
        if (_isAbandoned || entry.Index <= State.AppliedIndex)
        {
            return;
        }

        // Apply even without room: the entry was acknowledged, and as much was in memory before the restart.
        await State.WaitForRoomAsync(token);
        await Machine.ApplyAsync(entry.Index, entry.Batch, token);
    }

    /// <summary>Fails a shard that cannot be brought up to date. It will serve no requests.</summary>
    public void Abandon(Exception cause)
    {
        _isAbandoned = true;
        _queue.Complete();
        Log.ShardFailed(_logger, cause, Number);
    }

    public void Start()
    {
        if (_isAbandoned)
        {
            return;
        }

        NoteLostCopy();
        _isOpen = true;
        _loop = Loop.RunAsync();
    }

    /// <summary>
    /// Submits a command and waits for its outcome. Cancellation works only until the command is batched into a log
    /// entry; after that the caller always receives the outcome.
    /// </summary>
    public ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token) =>
        token.IsCancellationRequested ? ValueTask.FromCanceled<CommandOutcome>(token)
        : IsOpen ? _queue.SubmitAsync(command, MetadataError.Unavailable, token)
        : ValueTask.FromResult(new CommandOutcome(MetadataError.Unavailable));

    /// <summary>As <see cref="SubmitAsync"/>, but waits for room in a full queue: for steps that must not stop
    /// half-way.</summary>
    public ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command) =>
        _queue.SubmitWithRetryAsync(command, MetadataError.Unavailable);

    /// <summary>
    /// Appends a no-op entry, so that an idle shard's flushed index advances and the log can be truncated.
    /// </summary>
    public async ValueTask WakeAsync() => await SubmitWithRetryAsync(ReadOnlyMemory<byte>.Empty);

    public async ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token) =>
        query is FeedQuery { WaitMilliseconds: > 0 } feed
            ? await FeedQueries.WaitAsync(this, Machine, feed, TimeProvider.System, token)
        : await CanReadAsync(token) ? await ShardQueries.AnswerAsync(State, query, token)
        : ShardPage.Refused(MetadataError.Unavailable);

    /// <summary>Whether a read now would see every acknowledged change.</summary>
    private async ValueTask<bool> CanReadAsync(CancellationToken token)
    {
        if (!IsOpen)
        {
            return false;
        }

        return _log.HasLease || await _log.ReadBarrierAsync(token) is { } index && State.AppliedIndex >= index;
    }

    /// <summary>Releases the log entries that the state has flushed.</summary>
    public ValueTask TruncateLogAsync(CancellationToken token) =>
        _log.TruncateBelowAsync(State.FlushedIndex + 1, token);

    /// <summary>Completes the queued commands, then stops the loop and closes the state.</summary>
    public async ValueTask DisposeAsync()
    {
        _isOpen = false;
        _queue.Complete();
        await _loop;
        await State.DisposeAsync();
    }

    private async ValueTask<BatchResult> CommitAsync(ReadOnlyMemory<byte>[] commands)
    {
        if (commands.Length > 0
            && await State.WaitForRoomAsync(CancellationToken.None) is var refusal and not MetadataError.None)
        {
            return BatchResult.Failed(refusal);
        }

        byte[] entry = BatchCodec.Encode(commands);
        long index;
        try
        {
            index = await _log.AppendAsync(entry, CancellationToken.None);
        }
        catch (LogFullException full)
        {
            // A full log wrote nothing. Any other fault leaves the outcome unknown, and propagates to the loop.
            NoteLogRoom(full);
            return BatchResult.Failed(MetadataError.Full);
        }

        NoteLogRoom(full: null);
        return BatchResult.Applied(await Machine.ApplyAsync(index, entry, CancellationToken.None));
    }

    /// <summary>Logs when the log becomes full, and when it has room again.</summary>
    private void NoteLogRoom(LogFullException? full)
    {
        if (full is not null && !_isLogFull)
        {
            Log.LogFull(_logger, full, Number);
        }
        else if (full is null && _isLogFull)
        {
            Log.LogHasRoom(_logger, Number);
        }

        _isLogFull = full is not null;
    }

    /// <summary>Logs a failed or damaged state, which has no replica to recover from.</summary>
    private void NoteLostCopy()
    {
        if (State.HasFailed || State.IsDamaged)
        {
            Log.OnlyCopyFailed(_logger, Number);
        }
    }

    /// <summary>Stops permanently after a failed log, a failed state or a broken invariant.</summary>
    private void Fail(Exception failure)
    {
        Log.ShardFailed(_logger, failure, Number);
        NoteLostCopy();
        _isOpen = false;
        _queue.Abandon(MetadataError.Unavailable);
    }
}
