using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node;

internal static partial class Log
{
    [LoggerMessage(
        8170,
        LogLevel.Warning,
        "{Peer} does not reach this process as the node {Node}, so it gets no requests from here. Check the name, the "
        + "port and that machine's URLs. If these folders are a copy, stop the process and run 'ambry fork'.")]
    public static partial void NotCalledBack(ILogger logger, DataNodeId peer, DataNodeId node);

    [LoggerMessage(
        8171,
        LogLevel.Warning,
        "A former majority took writes apart from the restored store: {Returned} have returned, and {Left} have not.")]
    public static partial void FormerWritesFound(ILogger logger, long returned, long left);
}
