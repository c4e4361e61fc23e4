using Microsoft.Extensions.Logging;

namespace Ambry.Store;

/// <content>Log messages of the index. Ids 3040 to 3049.</content>
internal static partial class Log
{
    [LoggerMessage(3040, LogLevel.Warning, "Store {Store} made index file {File} anew from the log: {Reason}")]
    public static partial void IndexFileRebuilt(ILogger logger, string store, string file, string reason);

    [LoggerMessage(3042, LogLevel.Warning,
        "Store {Store} could not delete index file {File} of an abandoned compaction, the next start does")]
    public static partial void IndexFileLeft(ILogger logger, string store, string file, Exception cause);

    [LoggerMessage(3043, LogLevel.Warning, "Store {Store} reads its files instead of its summary: {Reason}")]
    public static partial void SummaryUnusable(ILogger logger, string store, string reason);

    [LoggerMessage(3044, LogLevel.Warning, "Store {Store} could not write its summary, so its next start is slower")]
    public static partial void SummaryNotWritten(ILogger logger, string store, Exception cause);

    [LoggerMessage(3045, LogLevel.Information,
        "Store {Store} has no memory for {Bytes} bytes of index filters, so a look-up takes one more read")]
    public static partial void FiltersOnDisk(ILogger logger, string store, long bytes);
}
