using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Ambry.Testing;

/// <summary>Keeps the log lines of all categories. Each property returns a snapshot. Thread safe.</summary>
public sealed class RecordingLogger : ILogger, ILoggerFactory
{
    private readonly ConcurrentQueue<Line> _lines = new();

    public LogLevel LevelMin { get; set; } = LogLevel.Trace;

    /// <summary>Runs inside the logging call.</summary>
    public Action<Line>? OnLine { get; init; }

    public Line[] Lines => [.. _lines];

    public string[] Texts => [.. _lines.Select(line => line.Text)];

    public int[] Events => [.. _lines.Select(line => line.EventId)];

    public string[] Warnings => [.. _lines.Where(line => line.Level == LogLevel.Warning).Select(line => line.Text)];

    public string[] Errors => [.. _lines.Where(line => line.Level >= LogLevel.Error).Select(line => line.Text)];

    public void Clear() => _lines.Clear();

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LevelMin;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        var line = new Line(logLevel, eventId.Id, formatter(state, exception), exception);
        _lines.Enqueue(line);
        OnLine?.Invoke(line);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    void IDisposable.Dispose()
    {
    }

    public sealed record Line(LogLevel Level, int EventId, string Text, Exception? Exception)
    {
        public override string ToString() => $"{Level} {EventId} {Text} {Exception}";
    }
}
