using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <content>Messages about the memory of the process, ids 8460 to 8469.</content>
internal static partial class Log
{
    [LoggerMessage(
        8460,
        LogLevel.Warning,
        "The heap is limited to {HeapMebibytes} MiB, and the server may run out of memory under load. It needs 192 "
        + "MiB: give its container at least 256 MiB, or raise DOTNET_GCHeapHardLimit.")]
    public static partial void MemoryTooSmall(ILogger logger, long heapMebibytes);

    [LoggerMessage(
        8461,
        LogLevel.Warning,
        "{Settings} allow {Mebibytes} MiB, which is too much for a heap of {HeapMebibytes} MiB. The server may run out "
        + "of memory under load. Leave them out, or give it more memory.")]
    public static partial void MemoryOvercommitted(ILogger logger, string settings, long mebibytes, long heapMebibytes);

    [LoggerMessage(
        8462,
        LogLevel.Information,
        "The heap is limited to {HeapMebibytes} MiB, so requests hold {RouterMebibytes} MiB of content, the metadata "
        + "cache has {CacheMebibytes} MiB, and a listener takes {Connections} connections.")]
    public static partial void MemoryScaled(
        ILogger logger, long heapMebibytes, long routerMebibytes, long cacheMebibytes, int connections);
}
