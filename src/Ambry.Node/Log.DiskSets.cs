using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node;

internal static partial class Log
{
    [LoggerMessage(8690, LogLevel.Error, "A disk is out of service: {Folder} {Fault}")]
    public static partial void DiskOutOfService(ILogger logger, string folder, string fault);

    [LoggerMessage(8691, LogLevel.Warning, "{Folder} is {When} the disk of node {Node}, and catches up.")]
    public static partial void DiskAdmitted(ILogger logger, string folder, string when, DataNodeId node);

    [LoggerMessage(8692, LogLevel.Warning, "{Folder}/{Name} is damaged, and is replaced with an intact copy.")]
    public static partial void FileMended(ILogger logger, string folder, string name);

    [LoggerMessage(8693, LogLevel.Warning, "{Folders}. Put each on a disk of its own to survive a failure.")]
    public static partial void SharedDevice(ILogger logger, string folders);

    [LoggerMessage(
        8694, LogLevel.Warning, "{Folders} seem to be SSDs among hard disks. See --fast in docs/operations/tiers.md.")]
    public static partial void UnmarkedFastDisks(ILogger logger, string folders);

    [LoggerMessage(8695, LogLevel.Warning, "{Limit} See docs/operations/tiers.md.")]
    public static partial void FewFastDisks(ILogger logger, string limit);
}
