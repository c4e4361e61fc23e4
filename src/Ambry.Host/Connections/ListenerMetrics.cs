using System.Diagnostics.Metrics;
using System.Text.Json;
using Ambry.Gateway;

namespace Ambry.Host.Connections;

/// <summary>Metrics for listener rejections and certificate expiry. Tags come from closed sets. Thread safe.</summary>
internal sealed class ListenerMetrics
{
    public const string MeterName = "Ambry.Listeners";

    private readonly Meter _meter;
    private readonly Counter<long> _dropped;
    private readonly Counter<long> _refusals;

    public ListenerMetrics(IMeterFactory meters)
    {
        _meter = meters.Create(MeterName);
        _dropped = _meter.CreateCounter<long>(
            "ambry.listeners.connections.dropped",
            "{connection}",
            "Connections of strangers closed: silent too long, displaced by a newcomer, or no place was free");
        _refusals = _meter.CreateCounter<long>(
            "ambry.listeners.refusals", "{request}", "Requests without a proof that is good for them");
    }

    public void Dropped(string listener, ConnectionEnd end) => _dropped.Add(
        1,
        new KeyValuePair<string, object?>("listener", listener),
        new KeyValuePair<string, object?>("reason", ToName(end)));

    public void Refused(string listener, Refusal reason) => _refusals.Add(
        1,
        new KeyValuePair<string, object?>("listener", listener),
        new KeyValuePair<string, object?>("reason", ToName(reason)));

    /// <summary>Registers a gauge for a listener's certificate expiry.</summary>
    public void Watch(string listener, Func<DateTime> end) => _meter.CreateObservableGauge(
        "ambry.listeners.certificate.end",
        () => new Measurement<double>(
            (end() - DateTime.UnixEpoch).TotalSeconds, new KeyValuePair<string, object?>("listener", listener)),
        "s",
        "When the certificate of a listener ends, in seconds since 1970");

    private static string ToName<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());
}

/// <summary>Why an unauthenticated connection was closed.</summary>
internal enum ConnectionEnd
{
    /// <summary>It sent nothing before the timeout.</summary>
    Silent,

    /// <summary>A new connection evicted it.</summary>
    Displaced,

    /// <summary>No slot was available.</summary>
    Full,
}
