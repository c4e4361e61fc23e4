using System.Net;
using Ambry.Feed.Brokers.Clients;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>The checked settings of an MQTT target. Immutable.</summary>
internal sealed class MqttSettings(TargetSettings values)
{
    public static readonly TargetType Type = new(
        "mqtt",
        [
            new("broker", "Like tcp://HOST:PORT; tcps for TLS, ws or wss for WebSocket.") { IsRequired = true },
            new("topic", "The topic of every message.") { IsRequired = true },
            new("qos", "0, 1 (the default) or 2."),
            new("username", "The user."),
            new("password", "The password.") { IsSecret = true },
            .. TlsSettings.Describe(),
        ],
        values => [new MqttSettings(values).Server])
    {
        OpenAsync = (values, token) => BrokerConnection.OpenAsync(
            "MQTTnet", [values["password"]], () => MqttTarget.OpenAsync(new(values), token)),
    };

    public Uri Broker { get; } = BrokerOf(values);

    public DnsEndPoint Server => new(Broker.IdnHost, Broker.Port > 0 ? Broker.Port : Tls.IsOn ? 8883 : 1883);

    public string Topic { get; } = values.Require("topic").AsSpan().ContainsAny('+', '#', '\0')
        ? throw new FormatException("topic must have no wildcards")
        : values.Require("topic");

    public int Qos { get; } = values.Number("qos", 1, 0, 2);

    public string? User { get; } = values["password"] is null ? values["username"] : values.Require("username");

    public string? Password { get; } = values["password"];

    public TlsSettings Tls { get; } = new(values, BrokerOf(values).Scheme is not ("tcp" or "mqtt" or "ws"));

    private static Uri BrokerOf(TargetSettings values) =>
        values.Url("broker", "tcp", "tcps", "ssl", "tls", "mqtt", "mqtts", "ws", "wss") is { UserInfo: "" } url
            ? url
            : throw new FormatException("broker must have no user: set username and password");
}
