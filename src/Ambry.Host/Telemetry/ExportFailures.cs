using System.Diagnostics.Tracing;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Telemetry;

/// <summary>
/// Logs failed exports, which the SDK reports only as trace events. Logs only the event's name, because its payload
/// can quote the endpoint's credentials. Thread safe; state guarded by <c>_gate</c>.
/// </summary>
internal sealed class ExportFailures(ILogger logger, TimeProvider time) : EventListener
{
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private long? _loggedAt;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "OpenTelemetry-Exporter-OpenTelemetryProtocol")
        {
            EnableEvents(eventSource, EventLevel.Warning);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        lock (_gate)
        {
            if (_loggedAt is { } last && time.GetElapsedTime(last) < RepeatAfter)
            {
                return;
            }

            _loggedAt = time.GetTimestamp();
        }

        Log.TelemetryNotSent(logger, eventData.EventName);
    }
}
