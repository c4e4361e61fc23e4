using Microsoft.Extensions.Logging;

namespace Ambry.Bench.Feed;

/// <summary>Counts the snapshots that members log as installed, and prints their errors. Thread safe.</summary>
internal sealed class SnapshotCounter : ILoggerFactory, ILogger
{
    private int _installed;

    public int Installed => Volatile.Read(ref _installed);

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name == "Installed")
        {
            Interlocked.Increment(ref _installed);
        }
        else if (logLevel >= LogLevel.Error)
        {
            Console.Error.WriteLine($"  {formatter(state, exception)} {exception?.Message}");
        }
    }

    public void Dispose()
    {
    }
}
