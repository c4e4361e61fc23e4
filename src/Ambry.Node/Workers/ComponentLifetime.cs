using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Workers;

/// <summary>
/// Owns a process's components, in opening order, and their background loops. Dispose stops all loops together, then
/// closes the components in reverse order. A failure to close one is logged, and the others are still closed. Not
/// thread safe.
/// </summary>
internal sealed class ComponentLifetime(WorkerRegistry workers, ILogger logger) : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _components = new();
    private readonly CancellationTokenSource _stopping = new();

    public WorkerRegistry Workers => workers;

    /// <summary>Cancelled when shutdown begins.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Takes ownership of a component. Its dependencies must have been added earlier.</summary>
    public T Own<T>(T component)
        where T : notnull
    {
        _components.Push(component as IAsyncDisposable ?? new Synchronous((IDisposable)component));
        return component;
    }

    /// <summary>Runs a worker until shutdown.</summary>
    /// <param name="backlog">See <see cref="WorkerRegistry.Add"/>.</param>
    public void Drive(
        string name,
        Func<CancellationToken, ValueTask<int>> runOnce,
        LoopInterval interval,
        TimeProvider time,
        ILogger log,
        Func<long?>? backlog = null) =>
        Own(new BackgroundLoop(workers.Add(name, backlog), runOnce, interval, time, log, _stopping.Token));

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        while (_components.TryPop(out var component))
        {
            try
            {
                await component.DisposeAsync();
            }
            catch (Exception fault)
            {
                // Continue: a lower component holds the folder lock. Nothing is lost: the next start replays the log.
                Log.ComponentNotClosed(logger, fault);
            }
        }

        _stopping.Dispose();
    }

    private sealed class Synchronous(IDisposable component) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            component.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
