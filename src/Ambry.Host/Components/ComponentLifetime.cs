using Microsoft.Extensions.Logging;

namespace Ambry.Host.Components;

/// <summary>
/// Owns a process's components, in opening order, and their background loops. Dispose stops all loops together, then
/// closes the components in reverse order. A failure to close one is logged, and the others are still closed. Not
/// thread safe.
/// </summary>
internal sealed class ComponentLifetime(ILogger logger) : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _parts = new();
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Cancelled when shutdown begins.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Takes ownership of a component. Its dependencies must have been added earlier.</summary>
    public T Own<T>(T part)
        where T : notnull
    {
        _parts.Push(part as IAsyncDisposable ?? new Synchronous((IDisposable)part));
        return part;
    }

    /// <summary>Runs a worker until shutdown.</summary>
    public void Drive(
        string name,
        Func<CancellationToken, ValueTask<int>> runOnce,
        LoopInterval pace,
        TimeProvider time,
        ILogger log) =>
        Own(new BackgroundLoop(name, runOnce, pace, time, log, _stopping.Token));

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        while (_parts.TryPop(out var part))
        {
            try
            {
                await part.DisposeAsync();
            }
            catch (Exception fault)
            {
                // Continue: a lower component holds the folder lock. Nothing is lost: the next start replays the log.
                Log.PartNotClosed(logger, fault);
            }
        }

        _stopping.Dispose();
    }

    private sealed class Synchronous(IDisposable part) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            part.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
