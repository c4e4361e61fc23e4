using System.Net;
using System.Text;
using Ambry.Feed.Brokers.Clients;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>The checked settings of an AMQP 0-9-1 target. Immutable.</summary>
internal sealed class AmqpSettings(TargetSettings values)
{
    public static readonly TargetType Type = new(
        "amqp",
        [
            new("url", "Like amqp://USER:PASSWORD@HOST:PORT/VHOST, or amqps.") { IsRequired = true, IsSecret = true },
            new("exchange", "The exchange, which is declared. Without it, `routing_key` names a queue."),
            new("exchange_type", "`direct` (the default), `fanout`, `topic`, `headers` or the type of a plugin."),
            new("routing_key", "The routing key of every message."),
            new("durable", "Whether the exchange survives a restart of the server. By default on."),
            new("auto_deleted", "Whether the exchange is deleted with its last binding. By default off."),
            new("mandatory", "Whether a message that reaches no queue is sent again. By default on."),
            new("delivery_mode", "2 (the default) for persistent messages, 0 or 1 for transient ones."),
            .. TlsSettings.Describe(),
        ],
        values => [new AmqpSettings(values).Server])
    {
        OpenAsync = (values, token) => BrokerConnection.OpenAsync(
            "RabbitMQ.Client",
            [values["url"], new AmqpSettings(values).Password],
            () => AmqpTarget.OpenAsync(new(values), token)),
    };

    public Uri Url { get; } = values.Url("url", "amqp", "amqps") is { Segments.Length: <= 2 } url
        ? url
        : throw new FormatException("url must have only the virtual host as its path, with %2F for a slash");

    public DnsEndPoint Server => new(Url.IdnHost, Url.Port > 0 ? Url.Port : Tls.IsOn ? 5671 : 5672);

    public string User => Url.UserInfo is "" ? "guest" : Uri.UnescapeDataString(Url.UserInfo.Split(':')[0]);

    public string? Password => Url.UserInfo.Split(':', 2) is [_, var text] ? Uri.UnescapeDataString(text) : null;

    public string VirtualHost => Url.Segments is [_, var name] ? Uri.UnescapeDataString(name) : "/";

    public string Exchange { get; } = (values["exchange"] ?? values["routing_key"]) is null
        ? throw new FormatException("exchange or routing_key is required")
        : ShortText(values, "exchange") ?? "";

    public string ExchangeType { get; } = ShortText(values, "exchange_type") ?? "direct";

    public string RoutingKey { get; } = ShortText(values, "routing_key") ?? "";

    /// <summary>A restart of the server drops a transient exchange with its bindings. MinIO's default is off.</summary>
    public bool IsDurable { get; } = values.IsOn("durable", !values.IsOfMinio);

    /// <summary>Whether an exchange that exists is used as it is.</summary>
    public bool AdoptsExchange { get; } = values["durable"] is null;

    public bool IsAutoDeleted { get; } = values.IsOn("auto_deleted");

    public bool IsMandatory { get; } = values.IsOn("mandatory", !values.IsOfMinio);

    public bool IsPersistent { get; } = values.Number("delivery_mode", 2, 0, 2) == 2;

    public TlsSettings Tls { get; } = new(values, values.Url("url", "amqp", "amqps").Scheme == "amqps");

    private static string? ShortText(TargetSettings values, string name) =>
        Encoding.UTF8.GetByteCount(values[name] ?? "") <= byte.MaxValue
            ? values[name]
            : throw new FormatException($"{name} must have at most {byte.MaxValue} bytes");
}
