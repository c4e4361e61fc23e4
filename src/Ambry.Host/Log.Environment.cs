using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <content>Messages about the programs around this process, ids 8700 to 8749.</content>
internal static partial class Log
{
    [LoggerMessage(8700, LogLevel.Warning, "{State} was not sent to NOTIFY_SOCKET: {Fault}")]
    public static partial void ServiceManagerUnreached(ILogger logger, string state, string fault);

    [LoggerMessage(8701, LogLevel.Warning, "OpenTelemetry {Signal} are off: {Cause}.")]
    public static partial void TelemetryOff(ILogger logger, string signal, string cause);

    [LoggerMessage(8702, LogLevel.Warning, "Telemetry was not exported ({Cause}); check the OTLP endpoint.")]
    public static partial void TelemetryNotSent(ILogger logger, string? cause);
}
