using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Ambry.Admin.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Ambry.Host.Telemetry;

/// <summary>Sends the traces and metrics of this process to an OTLP endpoint. Dispose sends the rest.</summary>
internal sealed class TelemetryExport : IDisposable
{
    private readonly ExportFailures _failures;
    private readonly IDisposable? _traces;
    private readonly IDisposable? _metrics;

    /// <summary>Never inlined, so that a process without telemetry does not load the SDK.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private TelemetryExport(Transport? traces, Transport? metrics, Func<string, string?> variables, ILogger logger)
    {
        _failures = new ExportFailures(logger, TimeProvider.System);

        // Later sources win, so OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES override the defaults.
        ResourceBuilder resource = ResourceBuilder.CreateEmpty()
            .AddService("ambry", serviceVersion: typeof(TelemetryExport).Assembly.GetName().Version!.ToString(3))
            .AddTelemetrySdk()
            .AddEnvironmentVariableDetector();
        _traces = traces is null ? null : Sdk.CreateTracerProviderBuilder()
            .SetResourceBuilder(resource)
            .AddSource("Ambry.*")
            .ConfigureServices(services => services.AddSingleton(ConfigurationOf("TRACES", variables)))
            .AddOtlpExporter(otlp => Choose(otlp, traces, TelemetrySettings.OwnValue("TRACES", "ENDPOINT", variables)))
            .Build();
        _metrics = metrics is null ? null : Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter("Ambry.*", MetricsText.RuntimeMeter)
            .AddView(ToStream)
            .ConfigureServices(services => services.AddSingleton(ConfigurationOf("METRICS", variables)))
            .AddOtlpExporter(
                otlp => Choose(otlp, metrics, TelemetrySettings.OwnValue("METRICS", "ENDPOINT", variables)))
            .Build();
    }

    /// <summary>Null when the variables turn on no signal.</summary>
    public static TelemetryExport? TryStart(Func<string, string?> variables, ILogger logger)
    {
        Transport? traces = TelemetrySettings.Find("TRACES", variables, logger);
        Transport? metrics = TelemetrySettings.Find("METRICS", variables, logger);
        return traces is null && metrics is null ? null : new TelemetryExport(traces, metrics, variables, logger);
    }

    public void Dispose()
    {
        _traces?.Dispose();
        _metrics?.Dispose();
        _failures.Dispose();
    }

    /// <param name="endpoint">The signal's own URL, to which the SDK adds no path; null for the common one.</param>
    private static void Choose(OtlpExporterOptions otlp, Transport? transport, string? endpoint)
    {
        otlp.Protocol = transport == Transport.Grpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf;
        if (endpoint is not null)
        {
            otlp.Endpoint = new Uri(endpoint);
        }
    }

    /// <summary>AddOtlpExporter reads only the common variables, so a signal's own values take their names.</summary>
    private static IConfiguration ConfigurationOf(string signal, Func<string, string?> variables) =>
        new ConfigurationBuilder()
            .AddEnvironmentVariables()
            .AddInMemoryCollection(TelemetrySettings.OverridesOf(signal, variables))
            .Build();

    /// <summary>Exports what /metrics shows. The SDK's default buckets suit milliseconds, not seconds.</summary>
    private static MetricStreamConfiguration? ToStream(Instrument instrument) => instrument switch
    {
        _ when !MetricsText.IsExported(instrument.Meter.Name) => MetricStreamConfiguration.Drop,
        Histogram<double> { Unit: "s" } =>
            new ExplicitBucketHistogramConfiguration { Boundaries = MetricSeries.Bounds },
        _ => null,
    };
}
