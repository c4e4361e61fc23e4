using Ambry.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Ambry.Host;

/// <summary>
/// Console logging that makes every entry one line of plain text, regardless of its source and any client input in it.
/// Thread safe.
/// </summary>
internal sealed class PlainLoggers(ConsoleLoggerProvider console) : ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => new PlainLogger(console.CreateLogger(categoryName));

    /// <summary>The console provider's creator disposes it.</summary>
    public void Dispose()
    {
    }

    private sealed class PlainLogger(ILogger console) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => console.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => console.IsEnabled(logLevel);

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

            PlainText message = formatter(state, exception);
            PlainText fault = exception?.ToString().ReplaceLineEndings(" ");
            string line = exception is null ? message.ToString() : $"{message} {fault}";
            console.Log(logLevel, eventId, line, exception: null, static (text, _) => text);
        }
    }
}
