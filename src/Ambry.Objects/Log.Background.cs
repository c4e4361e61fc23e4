using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <content>Automatic backups and garbage scans.</content>
internal static partial class Log
{
    [LoggerMessage(6400, LogLevel.Information, "The metadata backup {Backup} has {Items} items in {Bytes} bytes.")]
    public static partial void BackupTaken(ILogger logger, string backup, long items, long bytes);

    [LoggerMessage(6401, LogLevel.Warning, "The metadata backup failed and will be tried again. {Cause}")]
    public static partial void BackupFailed(ILogger logger, string cause);

    [LoggerMessage(6402, LogLevel.Warning, "The metadata backup {Backup} is damaged ({Error}) and is replaced.")]
    public static partial void BackupDamaged(ILogger logger, string backup, RouterError error);

    [LoggerMessage(6410, LogLevel.Warning, "The garbage scan was interrupted and will continue. {Cause}")]
    public static partial void ScanInterrupted(ILogger logger, string cause);

    [LoggerMessage(
        6411,
        LogLevel.Information,
        "{Blobs} unreferenced blobs with {Bytes} bytes predate an upgrade, a rollback or a rebuild, and are kept. If "
        + "no object is missing, 'ambryctl mapping orphans --delete' deletes them.")]
    public static partial void GarbageWithheld(ILogger logger, long blobs, long bytes);

    [LoggerMessage(
        6412,
        LogLevel.Warning,
        "The clocks of the gateways differ by more than 30 minutes. The automatic garbage scan waits until they "
        + "agree.")]
    public static partial void ClocksDiffer(ILogger logger);

    [LoggerMessage(6430, LogLevel.Information, "{Keys} keys were checked {Reason}; {Unknown} must be checked again.")]
    public static partial void KeysChecked(ILogger logger, long keys, string reason, long unknown);

    [LoggerMessage(6431, LogLevel.Error, "{Keys} keys have lost their content. 'ambryctl mapping lost' lists them.")]
    public static partial void KeysLost(ILogger logger, int keys);
}
