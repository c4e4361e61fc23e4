using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <content>Master keys.</content>
internal static partial class Log
{
    [LoggerMessage(
        8200,
        LogLevel.Error,
        "The master key {Name} is sealed with ring key {Ids}, which this process lacks. Its objects cannot be read "
        + "until that key is back in the key ring.")]
    public static partial void MasterKeyLost(ILogger logger, string name, string ids);

    [LoggerMessage(8201, LogLevel.Information, "The master key {Name} was deleted as scheduled.")]
    public static partial void MasterKeyDeleted(ILogger logger, string name);

    [LoggerMessage(8202, LogLevel.Error, "The master key {Name} is still in use, so its deletion is cancelled.")]
    public static partial void MasterKeyKept(ILogger logger, string name);
}
