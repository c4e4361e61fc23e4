using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft;

/// <content>The node log of groups: 5150 to 5159.</content>
internal static partial class Log
{
    [LoggerMessage(
        5150,
        LogLevel.Information,
        "Node log of {Groups} groups opened: {Records} records, from {First} to {Last}.")]
    public static partial void RaftLogsOpened(ILogger logger, int groups, long records, long first, long last);

    [LoggerMessage(
        5151,
        LogLevel.Information,
        "The single member's node log was taken over by {Groups} groups with record {Lsn}.")]
    public static partial void RaftLogsMigrated(ILogger logger, int groups, long lsn);

    [LoggerMessage(
        5152,
        LogLevel.Error,
        "The node log cannot be truncated and grows; it is tried again.")]
    public static partial void RaftLogsNotCut(ILogger logger, Exception cause);

    [LoggerMessage(5153, LogLevel.Information, "The node log can be truncated again.")]
    public static partial void RaftLogsCutAgain(ILogger logger);
}
