using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Shards;

/// <summary>
/// The write loop of every shard: takes batches from the queue, has each committed as one log entry, and completes its
/// commands. The next batch fills meanwhile (group commit). Thread safe.
/// </summary>
/// <param name="inFlightMax">How many batches may be committing at once.</param>
/// <param name="commit">Makes commands durable and applies them. An empty batch only advances the index.</param>
/// <param name="onFailure">Called when a commit throws, before its commands complete with Unavailable.</param>
internal sealed class CommandLoop(
    CommandQueue queue,
    int inFlightMax,
    Func<ReadOnlyMemory<byte>[], ValueTask<BatchResult>> commit,
    Action<Exception> onFailure)
{
    private readonly SemaphoreSlim _permits = new(inFlightMax, inFlightMax);

    /// <summary>Completes when the queue is closed and empty, and no batch is in flight.</summary>
    public async Task RunAsync()
    {
        while (await queue.WaitAsync())
        {
            await _permits.WaitAsync();
            var batch = new List<PendingCommand>();
            queue.TakeBatch(batch);
            Task committing = CommitAsync(batch);
            if (inFlightMax == 1)
            {
                // Saves the thread switch of waiting for the permit.
                await committing;
            }
        }

        for (int i = 0; i < inFlightMax; i++)
        {
            await _permits.WaitAsync();
        }
    }

    /// <summary>Runs an action with no batch in flight. New commands wait in the queue meanwhile.</summary>
    /// <returns>The action's result, or false if a batch in flight exceeds the timeout.</returns>
    public async ValueTask<bool> WhilePausedAsync(
        Func<CancellationToken, ValueTask<bool>> action, TimeSpan timeout, TimeProvider time, CancellationToken token)
    {
        int held = 0;
        try
        {
            for (; held < inFlightMax; held++)
            {
                if (!await _permits.TryWaitAsync(timeout, time, token).ConfigureAwait(false))
                {
                    return false;
                }
            }

            return await action(token).ConfigureAwait(false);
        }
        finally
        {
            if (held > 0)
            {
                _permits.Release(held);
            }
        }
    }

    private static ReadOnlyMemory<byte>[] CommandsOf(List<PendingCommand> batch)
    {
        var commands = new ReadOnlyMemory<byte>[batch.Count];
        int count = 0;
        foreach (PendingCommand pending in batch)
        {
            if (!pending.Command.IsEmpty)
            {
                commands[count++] = pending.Command;
            }
        }

        return count == commands.Length ? commands : commands[..count];
    }

    private static void Complete(List<PendingCommand> batch, BatchResult result)
    {
        int next = 0;
        foreach (PendingCommand pending in batch)
        {
            pending.Answer(
                result.Outcomes is null ? new CommandOutcome(result.Error)
                : pending.Command.IsEmpty ? CommandOutcome.Done
                : result.Outcomes[next++]);
        }
    }

    private async Task CommitAsync(List<PendingCommand> batch)
    {
        try
        {
            if (batch.Count > 0)
            {
                Complete(batch, await commit(CommandsOf(batch)));
            }
        }
        catch (Exception failure)
        {
            onFailure(failure);
            Complete(batch, BatchResult.Failed(MetadataError.Unavailable));
        }
        finally
        {
            _permits.Release();
        }
    }
}

/// <summary>One outcome per command of a batch, or one error for all.</summary>
internal readonly record struct BatchResult(CommandOutcome[]? Outcomes, MetadataError Error)
{
    public static BatchResult Applied(CommandOutcome[] outcomes) => new(outcomes, MetadataError.None);

    public static BatchResult Failed(MetadataError error) => new(null, error);
}
