using Ambry.Gateway;
using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <summary>Log messages of the process and its listeners; event ids from the block 8000 to 8499.</summary>
internal static partial class Log
{
    [LoggerMessage(8001, LogLevel.Information, "Ready at {Address}.")]
    public static partial void Ready(ILogger logger, string address);

    [LoggerMessage(8002, LogLevel.Information, "Draining: no new connections, waiting for requests under way.")]
    public static partial void Draining(ILogger logger);

    [LoggerMessage(8003, LogLevel.Information, "Stopped.")]
    public static partial void Stopped(ILogger logger);

    [LoggerMessage(8004, LogLevel.Debug, "The process failed.")]
    public static partial void Failed(ILogger logger, Exception fault);

    [LoggerMessage(8499, LogLevel.Debug, "Start: {Stage}.")]
    public static partial void StageBegun(ILogger logger, Serving.StartStage stage);

    [LoggerMessage(8022, LogLevel.Warning, "Leadership of some shards was not transferred in time.")]
    public static partial void LeadershipKept(ILogger logger);

    [LoggerMessage(
        8047,
        LogLevel.Information,
        "A file system cannot read from the page cache alone, so reads may block their thread. The thread pool now "
        + "grows to {Threads} threads without delay.")]
    public static partial void ReadsBlock(ILogger logger, int threads);

    [LoggerMessage(
        8300, LogLevel.Warning, "A lifecycle day lasts {Day}: objects expire early. Use this only in tests.")]
    public static partial void LifecycleDayIsShort(ILogger logger, TimeSpan day);

    [LoggerMessage(8366, LogLevel.Warning, "{File} was missing. It now holds new root keys; former ones are refused.")]
    public static partial void RootKeysRenewed(ILogger logger, string file);

    [LoggerMessage(8601, LogLevel.Warning, "{Listener}: refused {Count} request(s) from {Address}: {Reason}")]
    public static partial void Refused(ILogger logger, string listener, long count, string address, Refusal reason);

    [LoggerMessage(8470, LogLevel.Warning, "The folder {Name} in the data folder gets no bucket: {Fault}")]
    public static partial void FolderWithoutBucket(ILogger logger, string name, string fault);

    [LoggerMessage(8471, LogLevel.Warning, "This site starts without some configured buckets: {Fault}")]
    public static partial void StartupBucketSkipped(ILogger logger, string fault);

    [LoggerMessage(8700, LogLevel.Warning, "{State} was not sent to NOTIFY_SOCKET: {Fault}")]
    public static partial void ServiceManagerUnreached(ILogger logger, string state, string fault);

    [LoggerMessage(8701, LogLevel.Warning, "OpenTelemetry {Signal} are off: {Cause}.")]
    public static partial void TelemetryOff(ILogger logger, string signal, string cause);

    [LoggerMessage(8103, LogLevel.Warning, "This process has no admin token until its next start: {Fault}")]
    public static partial void NoAdminToken(ILogger logger, string fault);

    [LoggerMessage(8702, LogLevel.Warning, "Telemetry was not exported ({Cause}); check the OTLP endpoint.")]
    public static partial void TelemetryNotSent(ILogger logger, string? cause);

    [LoggerMessage(8703, LogLevel.Warning, "An S3 request arrived at port {Port}. {Advice}")]
    public static partial void WrongPort(ILogger logger, int port, string advice);
}
