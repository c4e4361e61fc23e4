using Microsoft.Extensions.Logging;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>
/// The first fault of a NATS connection. A server refuses a forbidden subject with an error line and still answers the
/// next ping. The library's log is the one place that shows this line before the ping completes. Thread safe.
/// </summary>
internal sealed class NatsFaults : ILoggerFactory, ILogger
{
    private readonly TaskCompletionSource<string> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<string> First => _first.Task;

    public void Add(string fault) => _first.TrySetResult(fault);

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        string line = formatter(state, exception);
        if (logLevel >= LogLevel.Error || line.StartsWith("Server error", StringComparison.Ordinal))
        {
            Add(line);
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose() => Add("the connection was closed");
}
