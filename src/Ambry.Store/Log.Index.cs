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
}
