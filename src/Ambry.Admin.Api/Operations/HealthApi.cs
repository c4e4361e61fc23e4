using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>What probes and scrapers ask.</summary>
public static class HealthApi
{
    public static readonly AdminOperation<NoRequest, TextLine> Live = new(
        "GET /health/live", "ambry:GetHealth", OperatorRight.None, "Answers 200 while the process responds.");

    public static readonly AdminOperation<NoRequest, TextLine> Ready = new(
        "GET /health/ready",
        "ambry:GetHealth",
        OperatorRight.None,
        "Answers 200 while the process accepts reads and writes, else 503; only an operator gets the reason.");

    public static readonly AdminOperation<NoRequest, TextLine> Read = new(
        "GET /health/read",
        "ambry:GetHealth",
        OperatorRight.None,
        "Answers 200 while the process accepts reads, else 503.");

    public static readonly AdminOperation<NoRequest, Download> Metrics = new(
        "GET /metrics", "ambry:GetMetrics", OperatorRight.Metrics, "Returns the metrics in Prometheus's format.")
    {
        Page = "../metrics.md",
        ContentType = "text/plain; version=0.0.4; charset=utf-8",
    };
}
