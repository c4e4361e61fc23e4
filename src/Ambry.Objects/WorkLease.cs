using System.Text.Json;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>
/// Lets one process at a time run a kind of background work. The lease only saves repeated work: a paused process can
/// outlive it, so the work must be safe without it. Layout: docs/formats.md, "Metadata: background work". Thread safe.
/// </summary>
/// <param name="isShared">False if no other process uses the store. A restart then does not wait for a lease.</param>
public sealed class WorkLease(ISystemSettings settings, string name, Guid owner, TimeProvider time, bool isShared)
{
    /// <summary>The pause of the work after its process dies.</summary>
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(60);

    private int _isRunning;

    /// <summary>Runs the work and renews the lease meanwhile. Returns false if the work is running already.</summary>
    /// <exception cref="IOException">The system shard is unavailable, or another process took the lease.</exception>
    public async ValueTask<bool> TryRunAsync(Func<CancellationToken, ValueTask> work, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) != 0)
        {
            return false;
        }

        try
        {
            if (isShared && !await TryWriteAsync(Length, token))
            {
                return false;
            }

            await (isShared ? RunLeasedAsync(work, token) : work(token));
            return true;
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    private async ValueTask RunLeasedAsync(Func<CancellationToken, ValueTask> work, CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task renewing = RenewAsync(stop);
        try
        {
            await work(stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && !token.IsCancellationRequested)
        {
            throw new IOException("Another process took over the work.");
        }
        finally
        {
            stop.Cancel();
            await renewing;
            if (!token.IsCancellationRequested)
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
                await Task.Delay(Length / 4, time, stop.Token);
            }
            while (await IsKeptAsync(Length, stop.Token));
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
            return await TryWriteAsync(length, token);
        }
        catch (IOException)
        {
            return true;
        }
    }

    private async ValueTask<bool> TryWriteAsync(TimeSpan length, CancellationToken token)
    {
        var stored = await settings.FindAsync(name, token);
        var now = time.GetUtcNow();

        if (WorkJson.TryRead(stored?.Value, WorkJson.Default.LeaseRecord) is { } held
            && held.Owner != owner && Leases.IsHeld(held.End, Length, now))
        {
            return false;
        }

        byte[] value = JsonSerializer.SerializeToUtf8Bytes(
            new LeaseRecord(owner, now + length), WorkJson.Default.LeaseRecord);
        return (await settings.PutAsync(name, value, stored?.Version ?? 0, token)).Error switch
        {
            MetadataError.None => true,
            MetadataError.PreconditionFailed => false,
            var error => throw new IOException($"The lease cannot be stored: {error}."),
        };
    }
}

internal sealed record LeaseRecord(Guid Owner, DateTimeOffset End);
