using Ambry.Metadata;
using Ambry.Objects.Passes;
using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>
/// Lets one process at a time run a kind of background work. The lease only saves repeated work: a paused process can
/// outlive it, so the work must be safe without it. Layout: docs/formats.md, "Metadata: background work". Thread safe:
/// the caller that has set <c>_isRunning</c> owns the other fields.
/// </summary>
/// <param name="isShared">False if no other process uses the store. A restart then does not wait for a lease.</param>
public sealed class WorkLease(ISystemSettings settings, string name, Guid owner, TimeProvider time, bool isShared)
{
    private int _isRunning;
    private LeaseCodec _codec = LeaseCodec.Separate;
    private CancellationTokenSource _stop = null!;

    /// <summary>After a loss: the last write of the lease that this process has seen, and when it saw it.</summary>
    private (ulong Version, long At)? _rival;

    internal TimeProvider Time => time;

    internal bool IsShared => isShared;

    /// <summary>Runs the work and renews the lease meanwhile. A loss of the lease cancels the work.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public ValueTask<LeaseOutcome> RunAsync(Func<CancellationToken, ValueTask> work, CancellationToken token) =>
        RunAsync(LeaseCodec.Separate, work, token);

    internal async ValueTask<LeaseOutcome> RunAsync(
        LeaseCodec codec, Func<CancellationToken, ValueTask> work, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) != 0)
        {
            return LeaseOutcome.Busy;
        }

        try
        {
            _codec = codec;
            return !isShared || await TryWriteAsync(IsFree, codec.Length, token)
                ? await RunLeasedAsync(work, token)
                : LeaseOutcome.Busy;
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    /// <summary>Ends the calling work if another process has taken the lease since the work began.</summary>
    internal async ValueTask ConfirmAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (isShared && !IsOwn(await settings.FindAsync(name, token)))
        {
            _stop.Cancel();
            throw new LeaseLostException();
        }
    }

    private async ValueTask<LeaseOutcome> RunLeasedAsync(
        Func<CancellationToken, ValueTask> work, CancellationToken token)
    {
        using var stop = _stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task renewing = isShared ? RenewAsync(stop) : Task.CompletedTask;
        bool IsLost() => stop.IsCancellationRequested && !token.IsCancellationRequested;
        try
        {
            await work(stop.Token);
            return LeaseOutcome.Done;
        }
        catch (Exception end) when (end is LeaseLostException || (end is OperationCanceledException && IsLost()))
        {
            if (!_codec.IsInline)
            {
                WorkerStatus.Fail(LeaseLostException.Text);
            }

            return LeaseOutcome.Lost;
        }
        finally
        {
            _rival = IsLost() ? (0, time.GetTimestamp()) : null;
            stop.Cancel();
            await renewing;
            if (isShared && !_codec.IsInline && !token.IsCancellationRequested)
            {
                await IsKeptAsync(TimeSpan.Zero, token);
            }
        }
    }

    private async Task RenewAsync(CancellationTokenSource stop)
    {
        try
        {
            do
            {
                await Task.Delay(_codec.Length / 4, time, stop.Token);
            }
            while (await IsKeptAsync(_codec.Length, stop.Token));
            stop.Cancel();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The work has ended.
            return;
        }
    }

    /// <summary>While the system shard is unavailable, no other process can take the lease either.</summary>
    private async ValueTask<bool> IsKeptAsync(TimeSpan length, CancellationToken token)
    {
        try
        {
            return await TryWriteAsync(IsOwn, length, token);
        }
        catch (IOException)
        {
            return true;
        }
    }

    /// <summary>Another process's lease is a loss even after its end, because that process has worked since.</summary>
    private bool IsOwn(Setting? stored) => _codec.Read(stored)?.Owner == owner;

    private bool IsFree(Setting? stored)
    {
        if (_codec.Read(stored) is not { } held || held.Owner == owner)
        {
            return true;
        }

        if (Leases.IsHeld(held.End, _codec.Length, time.GetUtcNow()))
        {
            _rival = null;
            return false;
        }

        // Processes whose clocks differ would take the lease from each other before either had stored a position.
        // So the loser stays away for as long as it sees renewals.
        if (_rival is not { } rival || time.GetElapsedTime(rival.At) >= _codec.Length)
        {
            return true;
        }

        _rival = stored!.Version == rival.Version ? rival : (stored.Version, time.GetTimestamp());
        return false;
    }

    private async ValueTask<bool> TryWriteAsync(Func<Setting?, bool> may, TimeSpan length, CancellationToken token)
    {
        bool isWritten = false;
        var error = await settings.UpdateAsync(
            name,
            stored => (isWritten = may(stored))
                ? _codec.Write(stored, new LeaseRecord(owner, time.GetUtcNow() + length))
                : stored?.Value.ToArray(),
            token);
        return error == MetadataError.None ? isWritten : throw new IOException($"The lease cannot be stored: {error}.");
    }
}
