using System.Collections.Frozen;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Lowers the consensus library's log level. It logs every unanswered request as an error, and the group reports the
/// failures that matter. Events of every round are dropped, so that the debug log shows elections and failures.
/// </summary>
internal sealed class QuietLoggers(ILoggerFactory inner) : ILoggerFactory
{
    // The library reports DotNextInternals.NoAnswer as UnsupportedVersion.
    private static readonly FrozenSet<string> EveryRound = new[]
    {
        "ReplicationStarted", "ReplicaSize", "ReplicationSuccessful", "CommitSuccessful", "CommitFailed", "SlowMember",
        "TimeoutReset", "DowngradingToFollowerState", "DowngradedToFollowerState", "UnsupportedVersion",
    }.Select(name => "DotNext.Net.Cluster." + name).ToFrozenSet(StringComparer.Ordinal);

    public ILogger CreateLogger(string categoryName) => new Quiet(inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
        // This object does not own the loggers.
    }

    private sealed class Quiet(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None && inner.IsEnabled(LogLevel.Debug);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel) && !EveryRound.Contains(eventId.Name ?? ""))
            {
                inner.Log(LogLevel.Debug, eventId, state, exception, formatter);
            }
        }
    }
}
