using System.Net;
using Ambry.Feed.Brokers.Clients;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>The checked settings of a Redis target. Immutable.</summary>
internal sealed class RedisSettings(TargetSettings values)
{
    public static readonly TargetType Type = new(
        "redis",
        [
            new("address", "HOST:PORT of the server.") { IsRequired = true },
            new("key", "The key of the hash or the list.") { IsRequired = true },
            new("format", "`namespace` (the default) for a hash of the objects, `access` for a list of the events."),
            new("user", "The user."),
            new("password", "The password.") { IsSecret = true },
            TlsSettings.Switch,
            .. TlsSettings.Describe(),
        ],
        values => [new RedisSettings(values).Server])
    {
        OpenAsync = (values, token) => BrokerConnection.OpenAsync(
            "StackExchange.Redis", [values["password"]], () => RedisTarget.OpenAsync(new(values), token)),
    };

    public DnsEndPoint Server { get; } = TargetSettings.ToAddress("address", values.Require("address"), 6379);

    public string Key { get; } = values.Require("key");

    public bool IsNamespace { get; } = values.Choice("format", "namespace", "access") == "namespace";

    public string? User { get; } = values["user"];

    public string? Password { get; } = values["password"];

    public TlsSettings Tls { get; } = new(values, values.IsOn("tls"));
}
