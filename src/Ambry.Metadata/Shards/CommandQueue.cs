using System.Threading.Channels;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Shards;

/// <summary>
/// A shard's command queue, bounded in count and bytes. Forms the batch for each log entry. Any thread may submit; one
/// loop consumes.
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

    /// <summary>
    /// Submits a command and waits for its outcome. Returns Busy if the queue is full, and <paramref name="closed"/> if
    /// it is closed.
    /// </summary>
    public ValueTask<CommandOutcome> SubmitAsync(
        ReadOnlyMemory<byte> command, MetadataError closed, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(command.Length, _limits.CommandBytes, nameof(command));
        var pending = new PendingCommand(command, _limits.Metrics, token);
        int queued = Interlocked.Add(ref _queuedBytes, command.Length);
        bool fits = queued <= _limits.QueueBytes || queued == command.Length;
        if (!fits || !_queue.Writer.TryWrite(pending))
        {
            Interlocked.Add(ref _queuedBytes, -command.Length);
            return new(new CommandOutcome(_queue.Reader.Completion.IsCompleted ? closed : MetadataError.Busy));
        }

        return new(pending.Outcome);
    }

    /// <summary>As <see cref="SubmitAsync"/>, but waits for room.</summary>
    public async ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command, MetadataError closed)
    {
        var pending = new PendingCommand(command, _limits.Metrics, CancellationToken.None);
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

        return await pending.Outcome;
    }

    /// <summary>Returns false when the queue is closed and empty.</summary>
    public ValueTask<bool> WaitAsync() => _queue.Reader.WaitToReadAsync(CancellationToken.None);

    /// <summary>Takes the commands for the next log entry. Cancelled commands are completed and left out.</summary>
    public void TakeBatch(List<PendingCommand> batch)
    {
        Take(batch);
        if (batch.Count > 0)
        {
            _limits.Metrics.Entered(batch.Count);
        }
    }

    /// <summary>Closes the queue. Queued commands still run.</summary>
    public void Complete() => _queue.Writer.TryComplete();

    /// <summary>Closes the queue and fails the queued commands.</summary>
    public void Abandon(MetadataError error)
    {
        Complete();
        while (_queue.Reader.TryRead(out var pending))
        {
            pending.Answer(new CommandOutcome(error));
        }
    }

    /// <summary>
    /// Takes at most one command that ends an upload: backpressure applies once per log entry, and an entry must be
    /// applied well before the next one times out.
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

            // Abandon may have taken that command meanwhile. The one that is read instead needs its answer too.
            if (!_queue.Reader.TryRead(out next))
            {
                return;
            }

            Interlocked.Add(ref _queuedBytes, -next.Command.Length);
            if (next.Token.IsCancellationRequested)
            {
                next.Cancel();
                continue;
            }

            bytes += next.Command.Length;
            hasEnd |= endsUpload;
            batch.Add(next);
        }
    }
}

/// <summary>A queued command. An empty one only advances the shard's index.</summary>
internal sealed class PendingCommand(ReadOnlyMemory<byte> command, MetadataMetrics metrics, CancellationToken token)
{
    private readonly TaskCompletionSource<CommandOutcome> _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly long _begun = metrics.Now;

    public ReadOnlyMemory<byte> Command => command;

    public CancellationToken Token => token;

    public Task<CommandOutcome> Outcome => _completion.Task;

    /// <summary>Only the first answer counts.</summary>
    public void Answer(CommandOutcome outcome)
    {
        if (!Outcome.IsCompleted)
        {
            metrics.Answered(_begun, outcome.Error);
            _completion.TrySetResult(outcome);
        }
    }

    public void Cancel() => _completion.TrySetCanceled(token);
}
