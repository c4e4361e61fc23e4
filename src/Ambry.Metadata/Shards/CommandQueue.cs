using System.Threading.Channels;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Shards;

/// <summary>
/// Commands that wait for their shard, bounded in number and bytes, and how many of them go into one log entry. Any
/// thread hands in; one loop takes.
/// </summary>
internal sealed class CommandQueue
{
    private readonly Channel<PendingCommand> _queue;
    private readonly ShardLimits _limits;
    private int _queuedBytes;

    public CommandQueue(ShardLimits limits)
    {
        _limits = limits;
        _queue = Channel.CreateBounded<PendingCommand>(
            new BoundedChannelOptions(limits.QueueCommands) { SingleReader = true });
    }

    /// <summary>Hands a command in and waits for its outcome: Busy when there is no room, <paramref name="closed"/>
    /// when
    /// nothing is taken any more.</summary>
    public async ValueTask<CommandOutcome> SubmitAsync(
        ReadOnlyMemory<byte> command, MetadataError closed, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(command.Length, _limits.CommandBytes, nameof(command));
        long begun = _limits.Metrics.Now;
        var pending = new PendingCommand(command, token);
        int queued = Interlocked.Add(ref _queuedBytes, command.Length);
        bool fits = queued <= _limits.QueueBytes || queued == command.Length;
        if (!fits || !_queue.Writer.TryWrite(pending))
        {
            Interlocked.Add(ref _queuedBytes, -command.Length);
            return new CommandOutcome(_queue.Reader.Completion.IsCompleted ? closed : MetadataError.Busy);
        }

        return await AnswerAsync(pending, begun);
    }

    /// <summary>As <see cref="SubmitAsync"/>, but waits for room.</summary>
    public async ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command, MetadataError closed)
    {
        long begun = _limits.Metrics.Now;
        var pending = new PendingCommand(command, CancellationToken.None);
        Interlocked.Add(ref _queuedBytes, command.Length);
        try
        {
            await _queue.Writer.WriteAsync(pending, CancellationToken.None);
        }
        catch (ChannelClosedException)
        {
            Interlocked.Add(ref _queuedBytes, -command.Length);
            return new CommandOutcome(closed);
        }

        return await AnswerAsync(pending, begun);
    }

    /// <summary>False when nothing is left and nothing will come.</summary>
    public ValueTask<bool> WaitAsync() => _queue.Reader.WaitToReadAsync(CancellationToken.None);

    /// <summary>What goes into the next entry; commands that were cancelled meanwhile are answered and left
    /// out.</summary>
    public void TakeBatch(List<PendingCommand> batch)
    {
        Take(batch);
        if (batch.Count > 0)
        {
            _limits.Metrics.Entered(batch.Count);
        }
    }

    /// <summary>Takes nothing any more; what is queued is still taken.</summary>
    public void Complete() => _queue.Writer.TryComplete();

    /// <summary>Takes nothing any more, and answers what is queued.</summary>
    public void Abandon(MetadataError error)
    {
        Complete();
        while (_queue.Reader.TryRead(out var pending))
        {
            pending.Completion.TrySetResult(new CommandOutcome(error));
        }
    }

    private async ValueTask<CommandOutcome> AnswerAsync(PendingCommand pending, long begun)
    {
        var outcome = await pending.Completion.Task;
        _limits.Metrics.Answered(begun, outcome.Error);
        return outcome;
    }

    /// <summary>
    /// One end of an upload at most: room is waited for once an entry, and applying it has to end well before the next
    /// is given up.
    /// </summary>
    private void Take(List<PendingCommand> batch)
    {
        int bytes = 0;
        bool hasEnd = false;
        while (batch.Count < _limits.BatchCommands && _queue.Reader.TryPeek(out var next))
        {
            bool endsUpload = CommandCodec.EndsUpload(next.Command.Span);
            if (batch.Count > 0
                && (bytes + next.Command.Length > _limits.BatchBytes || (endsUpload && hasEnd)))
            {
                return;
            }

            _queue.Reader.TryRead(out _);
            Interlocked.Add(ref _queuedBytes, -next.Command.Length);
            if (next.Token.IsCancellationRequested)
            {
                next.Completion.TrySetCanceled(next.Token);
                continue;
            }

            bytes += next.Command.Length;
            hasEnd |= endsUpload;
            batch.Add(next);
        }
    }
}

/// <summary>A command on its way; an empty one only moves the shard's index forward.</summary>
internal sealed record PendingCommand(ReadOnlyMemory<byte> Command, CancellationToken Token)
{
    public TaskCompletionSource<CommandOutcome> Completion { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static void AnswerAll(List<PendingCommand> batch, MetadataError error)
    {
        foreach (var pending in batch)
        {
            pending.Completion.TrySetResult(new CommandOutcome(error));
        }
    }
}
