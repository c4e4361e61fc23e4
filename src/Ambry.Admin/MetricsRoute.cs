using Ambry.Admin.Metrics;

namespace Ambry.Admin;

/// <summary>GET /metrics returns this process's metrics in Prometheus format.</summary>
internal static class MetricsRoute
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <param name="unreadyCause">Returns null while the process is ready.</param>
    public static AdminRoute Create(MetricsText metrics, Func<string?> unreadyCause)
    {
        metrics.WatchReadiness(unreadyCause);
        return new AdminRoute("GET", "/metrics", call => call.TextAsync(ContentType, metrics.Render()));
    }
}
