namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>A snapshot whose shard is paused, for a short time at most.</summary>
internal interface IShardHold : IShardSnapshot
{
    /// <summary>Ends the pause. Returns true only if the shard has certainly not changed since the snapshot.</summary>
    ValueTask<bool> ResumeAsync(CancellationToken token);
}

/// <summary>A shard's <see cref="Shards.CommandLoop.WhilePausedAsync"/>.</summary>
internal delegate ValueTask<bool> ShardPause(
    Func<CancellationToken, ValueTask<bool>> action, TimeSpan timeout, TimeProvider time, CancellationToken token);

/// <summary>A shard of this process that can take part in a cut.</summary>
/// <param name="IsCurrentAsync">Whether the state has every change that any member acknowledged before the
/// call.</param>
internal sealed record HoldSubject(
    IShardState State, ShardPause WhilePausedAsync, Func<CancellationToken, ValueTask<bool>> IsCurrentAsync);

/// <summary>
/// Pauses a shard of this process and takes its snapshot. The pause ends by itself, so a caller that dies stops no
/// writes for long. It only makes an unchanged shard likely: <see cref="ResumeAsync"/> decides. Thread safe.
/// </summary>
internal sealed class ShardHold : IShardHold
{
    /// <summary>Well below the time after which a waiting request fails.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);

    private readonly HoldSubject _subject;
    private readonly TaskCompletionSource _paused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ITimer _limit;
    private IShardSnapshot _snapshot = null!;

    private ShardHold(HoldSubject subject, TimeProvider time)
    {
        _subject = subject;
        _limit = time.CreateTimer(_ => _resumed.TrySetResult(true), null, PauseMax, Timeout.InfiniteTimeSpan);
    }

    public long Index => _snapshot.Index;

    /// <summary>Returns null if this replica does not lead the shard.</summary>
    /// <exception cref="IOException">The shard has failed.</exception>
    public static async ValueTask<ShardHold?> TryBeginAsync(
        HoldSubject subject, TimeProvider time, CancellationToken token)
    {
        if (!await subject.IsCurrentAsync(token))
        {
            return null;
        }

        var hold = new ShardHold(subject, time);
        try
        {
            _ = hold.PauseAsync(time);
            await hold._paused.Task;
            hold._snapshot = await ((IShardSnapshots)subject.State).CaptureAsync(token);
            return hold;
        }
        catch
        {
            hold.EndPause();
            throw;
        }
    }

    public async ValueTask<bool> ResumeAsync(CancellationToken token)
    {
        try
        {
            // In this order: a successor may have committed changes that this state lacks.
            return await _subject.IsCurrentAsync(token) && _subject.State.AppliedIndex == Index;
        }
        finally
        {
            EndPause();
        }
    }

    public ValueTask<IReadOnlyList<ShardItem>> ReadAsync(
        ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token) =>
        _snapshot.ReadAsync(after, bytesMax, token);

    public ValueTask DisposeAsync()
    {
        EndPause();
        return _snapshot.DisposeAsync();
    }

    private void EndPause()
    {
        _resumed.TrySetResult(true);
        _limit.Dispose();
    }

    private async Task PauseAsync(TimeProvider time)
    {
        try
        {
            await _subject.WhilePausedAsync(WaitAsync, PauseMax / 2, time, CancellationToken.None);
        }
        finally
        {
            _paused.TrySetResult();
        }

        ValueTask<bool> WaitAsync(CancellationToken _)
        {
            _paused.TrySetResult();
            return new(_resumed.Task);
        }
    }
}
