using Microsoft.Extensions.Logging;

namespace Ambry.Simulator.Store;

/// <summary>Puts a process's log into the trace, and reports the exceptions in it.</summary>
internal sealed class ProcessLog(SimProcess process) : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information && !process.Clock.HasEnded;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
        {
            return;
        }

        // Only the id counts for the hash, because a text may hold a secret that no seed chooses.
        StoreRun run = process.Host.World.Run;
        run.Mix(eventId.Id);
        if (run.IsTraced)
        {
            run.Write($"  {process.Host.Name} {logLevel}: {formatter(state, exception)} {exception?.Message}");
        }

        if (exception is not null)
        {
            process.Report(formatter(state, exception), exception);
        }
    }

    public void Dispose()
    {
        // It holds nothing.
    }
}
