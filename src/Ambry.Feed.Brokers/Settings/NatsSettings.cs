using System.Net;
using Ambry.Feed.Brokers.Clients;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>The checked settings of a NATS target. Immutable.</summary>
internal sealed class NatsSettings(TargetSettings values)
{
    public static readonly TargetType Type = new(
        "nats",
        [
            new("address", "HOST:PORT of the server.") { IsRequired = true },
            new("subject", "The subject of every message.") { IsRequired = true },
            new("username", "The user."),
            new("password", "The password.") { IsSecret = true },
            new("token", "A token instead of a user.") { IsSecret = true },
            new("user_credentials", "A credentials file instead of a user."),
            new("jetstream", "Whether a stream must store each message. By default off."),
            TlsSettings.Switch,
            .. TlsSettings.Describe(),
        ],
        values => [new NatsSettings(values).Server])
    {
        OpenAsync = (values, token) => BrokerConnection.OpenAsync(
            "NATS.Client.JetStream",
            [values["password"], values["token"]],
            () => NatsTarget.OpenAsync(new(values), token)),
    };

    public DnsEndPoint Server { get; } = TargetSettings.ToAddress("address", values.Require("address"), 4222);

    public string Subject { get; } = values.Require("subject") is { Length: <= 1024 } subject
        && !subject.Any(c => char.IsWhiteSpace(c) || char.IsControl(c))
        && !subject.Split('.').Any(part => part is "" or "*" or ">")
            ? subject
            : throw new FormatException("subject must be like a.b, without blanks and wildcards");

    public string? User { get; } = values["password"] is null ? values["username"] : values.Require("username");

    public string? Password { get; } = values["password"];

    public string? Token { get; } = values["token"];

    public string? CredentialsFile { get; } = values["user_credentials"];

    public bool UsesJetStream { get; } = values.IsOn("jetstream");

    public TlsSettings Tls { get; } = new(values, values.IsOn("tls"));
}
