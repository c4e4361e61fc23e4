using Microsoft.Extensions.Logging;

namespace Ambry.Backup.Runs;

/// <summary>Log messages of backup runs: event ids 9400 to 9419.</summary>
internal static partial class RunLog
{
    [LoggerMessage(9400, LogLevel.Information, "Backup {Name}: run {Run} is committed: {Result}, {Bytes} bytes new.")]
    public static partial void Committed(ILogger logger, string name, long run, RunResult result, long bytes);

    [LoggerMessage(9401, LogLevel.Warning, "Backup {Name} has failed: {Fault}")]
    public static partial void Failed(ILogger logger, string name, string fault);

    [LoggerMessage(9402, LogLevel.Warning, "Backup {Name} cannot build on its last run: {Fault}")]
    public static partial void BaseLost(ILogger logger, string name, string fault);

    [LoggerMessage(9403, LogLevel.Error, "Backup {Name} has failed unexpectedly.")]
    public static partial void Crashed(ILogger logger, string name, Exception fault);
}
