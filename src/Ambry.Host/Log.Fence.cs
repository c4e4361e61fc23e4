using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <content>Parts of a store that are missing.</content>
internal static partial class Log
{
    [LoggerMessage(8360, LogLevel.Warning, "The fence in {Folder} is ignored: {Reason}")]
    public static partial void FenceIgnored(ILogger logger, string folder, string reason);

    [LoggerMessage(8361, LogLevel.Warning, "The fence in {Folder} is not up to date: {Reason}")]
    public static partial void FenceNotWritten(ILogger logger, string folder, string reason);

    [LoggerMessage(8362, LogLevel.Warning, "Remove {Flag} after this start: it would also accept the next loss.")]
    public static partial void AcceptsLosses(ILogger logger, string flag);

    [LoggerMessage(8363, LogLevel.Warning, "The operator accepted a loss: {Loss}.")]
    public static partial void LossAccepted(ILogger logger, string loss);

    [LoggerMessage(8364, LogLevel.Error, "This process does not become ready: {Reason}")]
    public static partial void StartBlocked(ILogger logger, string reason);

    [LoggerMessage(8365, LogLevel.Warning, "{File} was missing and sealed nothing. It now holds a new key ring.")]
    public static partial void KeyRingRenewed(ILogger logger, string file);

    [LoggerMessage(8366, LogLevel.Warning, "{File} was missing. It now holds new root keys; former ones are refused.")]
    public static partial void RootKeysRenewed(ILogger logger, string file);
}
