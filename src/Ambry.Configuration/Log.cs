using Microsoft.Extensions.Logging;

namespace Ambry.Configuration;

/// <summary>Log messages of settings and their files; event ids from the block 8000 to 8499.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = 8030, Message = "The certificate of {File} is valid until {End:u}.")]
    public static partial void CertificateTaken(ILogger logger, LogLevel level, string file, DateTime end);

    [LoggerMessage(8031, LogLevel.Warning, "The certificate stays as it was: {Fault}")]
    public static partial void CertificateKept(ILogger logger, string fault);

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

    [LoggerMessage(8602, LogLevel.Information, "{Count} secrets of {File} are taken now.")]
    public static partial void SecretFileTaken(ILogger logger, int count, string file);

    [LoggerMessage(8603, LogLevel.Warning, "The secrets stay as they were: {Fault}")]
    public static partial void SecretFileKept(ILogger logger, string fault);
}
