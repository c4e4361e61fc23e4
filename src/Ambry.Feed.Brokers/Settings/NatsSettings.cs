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
            new("nkey_seed", "A file with the seed of an NKey instead of a user."),
            new("tls_handshake_first", "Whether TLS begins before the server's greeting. By default off."),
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

    public string? SeedFile { get; } = values["nkey_seed"] is ['S', 'U', ..] and { Length: 58 } seed
        && seed.All(char.IsAsciiLetterOrDigit)
            ? throw new FormatException("nkey_seed must name a file")
            : values["nkey_seed"];

    public bool BeginsWithTls { get; } = values.IsOn("tls_handshake_first");

    /// <summary>As in NATS's own clients, each setting of TLS turns it on.</summary>
    public TlsSettings Tls { get; } = new(
        values,
        values.IsOn("tls") || values.IsOn("tls_handshake_first")
            || (values[TlsSettings.Authority] ?? values["client_cert"]) is not null);
}
