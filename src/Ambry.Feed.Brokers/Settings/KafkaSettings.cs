using System.Net;
using Ambry.Feed.Brokers.Clients;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>The checked settings of a Kafka target. Immutable.</summary>
internal sealed class KafkaSettings(TargetSettings values)
{
    private const string Certificate = "client_tls_cert";
    private const string Key = "client_tls_key";

    public static readonly TargetType Type = new(
        "kafka",
        [
            new("brokers", "HOST:PORT of one or more brokers, with commas between them.") { IsRequired = true },
            new("topic", "The topic that gets the events.") { IsRequired = true },
            new("sasl", "Whether to log in with SASL. By default on if there is a `sasl_username`."),
            new("sasl_username", "The user."),
            new("sasl_password", "The password.") { IsSecret = true },
            new("sasl_mechanism", "`plain` (the default), or SCRAM with `sha256` or `sha512`."),
            new("compression_codec", "`none` (the default), `gzip`, `snappy`, `lz4` or `zstd`."),
            TlsSettings.Switch,
            .. TlsSettings.Describe(Certificate, Key),
        ],
        values => new KafkaSettings(values).Brokers)
    {
        OpenAsync = (values, _) => BrokerConnection.OpenAsync(
            "Confluent.Kafka", [values["sasl_password"]], () => KafkaTarget.OpenAsync(new(values))),
    };

    public DnsEndPoint[] Brokers { get; } =
        [.. values.Require("brokers").Split(',').Select(text => TargetSettings.ToAddress("brokers", text, 9092))];

    public string Topic { get; } = values.Require("topic") is { Length: <= 249 } topic and not ("." or "..")
        && topic.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-')
            ? topic
            : throw new FormatException("topic must have at most 249 letters, digits, '.', '_' and '-'");

    public (string User, string Password)? Login { get; } = values.IsOn("sasl", values["sasl_username"] is not null)
        ? (values.Require("sasl_username"), values.Require("sasl_password"))
        : null;

    public string Mechanism { get; } =
        values.Choice("sasl_mechanism", "plain", "sha256", "sha512", "scram-sha-256", "scram-sha-512") switch
        {
            "sha256" => "SCRAM-SHA-256",
            "sha512" => "SCRAM-SHA-512",
            var name => name.ToUpperInvariant(),
        };

    public string Compression { get; } = values.Choice("compression_codec", "none", "gzip", "snappy", "lz4", "zstd");

    public TlsSettings Tls { get; } = new(values, values.IsOn("tls"), Certificate, Key);
}
