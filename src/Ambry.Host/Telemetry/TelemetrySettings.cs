using Microsoft.Extensions.Logging;

namespace Ambry.Host.Telemetry;

/// <summary>Decides from OpenTelemetry's variables which signals are exported. The SDK reads the rest. Pure.</summary>
internal static class TelemetrySettings
{
    private const int GrpcPort = 4317;

    /// <summary>The specification's options that each signal may set, apart from the endpoint and protocol.</summary>
    private static readonly string[] SignalOptions =
        ["HEADERS", "TIMEOUT", "COMPRESSION", "CERTIFICATE", "CLIENT_CERTIFICATE", "CLIENT_KEY"];

    /// <summary>The value of an exporter option for one signal; null when the signal does not set it.</summary>
    public static string? OwnValue(string signal, string option, Func<string, string?> variables) =>
        variables($"OTEL_EXPORTER_OTLP_{signal}_{option}")?.Trim() is { Length: > 0 } value ? value : null;

    /// <summary>The options that a signal sets, by the names of the common variables.</summary>
    public static IEnumerable<KeyValuePair<string, string?>> OverridesOf(
        string signal, Func<string, string?> variables) => SignalOptions
        .Select(option => KeyValuePair.Create($"OTEL_EXPORTER_OTLP_{option}", OwnValue(signal, option, variables)))
        .Where(pair => pair.Value is not null);

    /// <summary>Null when the signal is off.</summary>
    /// <param name="signal">TRACES or METRICS.</param>
    public static Transport? Find(string signal, Func<string, string?> variables, ILogger logger)
    {
        string? Read(string name) => variables(name)?.Trim().ToLowerInvariant() is { Length: > 0 } text ? text : null;
        string? ReadOtlp(string key) => Read($"OTEL_EXPORTER_OTLP_{signal}_{key}") ?? Read($"OTEL_EXPORTER_OTLP_{key}");
        Transport? Refuse(string cause)
        {
            Log.TelemetryOff(logger, signal.ToLowerInvariant(), cause);
            return null;
        }

        string exporter = Read($"OTEL_{signal}_EXPORTER") ?? "otlp";
        if (ReadOtlp("ENDPOINT") is not { } endpoint || exporter == "none" || Read("OTEL_SDK_DISABLED") == "true")
        {
            return null;
        }

        if (!exporter.Split(',', StringSplitOptions.TrimEntries).Contains("otlp"))
        {
            return Refuse($"OTEL_{signal}_EXPORTER must be otlp or none");
        }

        // The SDK would send to its default address instead.
        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https"))
        {
            return Refuse("the OTLP endpoint must be a URL such as http://collector:4318");
        }

        return ReadOtlp("PROTOCOL") switch
        {
            // The specification's default is HTTP and the .NET SDK's is gRPC, so set-ups rely on either.
            null => url.Port == GrpcPort ? Transport.Grpc : Transport.Http,
            "grpc" => Transport.Grpc,
            "http/protobuf" => Transport.Http,
            _ => Refuse("the OTLP protocol must be grpc or http/protobuf"),
        };
    }
}

internal enum Transport
{
    Http,
    Grpc,
}
