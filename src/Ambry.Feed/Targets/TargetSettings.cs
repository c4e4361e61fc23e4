using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Ambry.Network;
using Ambry.S3.Names;

namespace Ambry.Feed.Targets;

/// <summary>
/// The values of one target. An empty value counts as absent. Every accessor throws a FormatException that names the
/// setting and not its value. Immutable.
/// </summary>
public sealed class TargetSettings(IReadOnlyDictionary<string, string> values)
{
    public const string Accounts = "accounts";
    public const string DeadLetterBucket = "dead_letter_bucket";
    public const string DeadLettersDefault = "ambry-dead-letters";

    private const int ValueLengthMax = 16 * 1024;

    public IReadOnlyDictionary<string, string> Values => values;

    /// <summary>Whether MinIO's variables or its admin API define the target, so that MinIO's defaults apply.</summary>
    public bool IsOfMinio { get; init; }

    internal OutboundNetwork Network { get; init; } = OutboundNetwork.Direct;

    public string? this[string name] => values.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    /// <summary>Parses HOST:PORT, or a bare host.</summary>
    public static DnsEndPoint ToAddress(string name, string text, int defaultPort) =>
        Uri.TryCreate($"tcp://{text.Trim()}", UriKind.Absolute, out Uri? url)
        && url is { UserInfo: "", PathAndQuery: "/", IdnHost.Length: > 0 }
            ? new DnsEndPoint(url.IdnHost, url.Port > 0 ? url.Port : defaultPort)
            : throw new FormatException($"{name} must be like HOST:PORT");

    /// <summary>Opens TLS for a library that cannot. The addresses were checked before the target was opened.</summary>
    public static ValueTask<Stream> ConnectAsync(
        DnsEndPoint server, SslClientAuthenticationOptions tls, CancellationToken token) =>
        ConfiguredServers.ConnectAsync(server.Host, server.Port, tls, token);

    /// <summary>The same for the handshake of a WebSocket.</summary>
    public static HttpMessageInvoker CreateInvoker(SslClientAuthenticationOptions tls) =>
        new(OutboundConnections.CreateHandler(tls));

    public string Require(string name) => this[name] ?? throw new FormatException($"{name} is required");

    public bool IsOn(string name, bool absent = false) => this[name]?.ToLowerInvariant() switch
    {
        null => absent,
        "on" or "true" or "yes" or "1" or "enabled" => true,
        "off" or "false" or "no" or "0" or "disabled" => false,
        _ => throw new FormatException($"{name} must be on or off"),
    };

    public int Number(string name, int absent, int min, int max) => this[name] is not { } text ? absent
        : int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= min && number <= max ? number
        : throw new FormatException($"{name} must be a whole number from {min} to {max}");

    /// <summary>Returns one of the words, which are in lower case. The first is the default.</summary>
    public string Choice(string name, params string[] words) =>
        (this[name]?.ToLowerInvariant() ?? words[0]) is var word && words.Contains(word)
            ? word
            : throw new FormatException($"{name} must be one of {string.Join(", ", words)}");

    public Uri Url(string name, params string[] schemes) =>
        Uri.TryCreate(Require(name), UriKind.Absolute, out Uri? url) && schemes.Contains(url.Scheme)
            && url.Host.Length > 0
            ? url
            : throw new FormatException($"{name} must be a URL that begins with {string.Join(":// or ", schemes)}://");

    /// <summary>Reads the PEM files that three settings may name.</summary>
    public SslClientAuthenticationOptions LoadTls(string authority, string certificate, string key)
    {
        var options = new SslClientAuthenticationOptions();
        try
        {
            if (this[authority] is { } trusted)
            {
                options.CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                    DisableCertificateDownloads = true,
                };
                options.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(trusted);
            }

            if (this[certificate] is { } own)
            {
                X509Certificate2Collection chain = [];
                chain.ImportFromPemFile(own);
                var leaf = X509Certificate2.CreateFromPemFile(own, this[key]);
                options.ClientCertificateContext = OwnCertificate.ToContext(leaf, chain);
                options.ClientCertificates = [options.ClientCertificateContext.TargetCertificate];
            }

            return Network.AddTrust(options);
        }
        catch (Exception fault) when (fault is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"{authority}, {certificate} or {key} names no readable PEM file", fault);
        }
    }

    /// <inheritdoc cref="OutboundNetwork.ListAllAuthorities"/>
    public X509Certificate2Collection? ListAllAuthorities() => Network.ListAllAuthorities();

    /// <summary>Checks the settings of a type, and returns the servers that they name.</summary>
    internal IReadOnlyList<DnsEndPoint> Check(TargetType type)
    {
        string[] names = [.. type.AllSettings.Select(setting => setting.Name)];
        string? fault = values.Keys.Except(names).Any() ? $"the settings of {type.Name} are {string.Join(", ", names)}"
            : values.FirstOrDefault(pair => pair.Value is not { Length: <= ValueLengthMax }).Key is { } name
                ? $"{name} must be a text of at most {ValueLengthMax} characters"
            : this[DeadLetterBucket] is { } bucket && !BucketName.IsValid(bucket)
                ? $"{DeadLetterBucket} must name a bucket"
            : type.Settings.FirstOrDefault(setting => setting.IsRequired && this[setting.Name] is null) is { } missing
                ? $"{missing.Name} is required"
            : null;
        return fault is null ? [.. type.Check(this)] : throw new FormatException(fault);
    }
}
