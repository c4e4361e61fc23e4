using Microsoft.Extensions.Logging;

namespace Ambry.Node;

internal static partial class Log
{
    [LoggerMessage(8440, LogLevel.Information, "This process made version {Version} of the cluster map: {Change}.")]
    public static partial void MapChanged(ILogger logger, long version, string change);

    [LoggerMessage(8441, LogLevel.Information, "This process finished the change that {Change}.")]
    public static partial void MembersChanged(ILogger logger, string change);
}
