using System.Net.Security;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>The TLS settings that several types share. Immutable.</summary>
internal sealed class TlsSettings
{
    public const string Authority = "cert_authority";

    public static readonly TargetSetting Switch = new("tls", "Whether to require TLS. By default off.");

    private readonly TargetSettings _values;
    private readonly (string Certificate, string Key) _names;

    public TlsSettings(
        TargetSettings values, bool isOn, string certificate = "client_cert", string key = "client_key")
    {
        (_values, _names, IsOn, SkipsVerify) = (values, (certificate, key), isOn, values.IsOn("tls_skip_verify"));
        if (values[key] is not null && values[certificate] is null)
        {
            throw new FormatException($"{key} needs {certificate}");
        }

        // Otherwise the operator would believe that the connection is protected.
        if (!isOn && (values[Authority] ?? values[certificate]) is not null)
        {
            throw new FormatException($"{Authority} and {certificate} need TLS, which is off");
        }
    }

    public bool IsOn { get; }

    public bool SkipsVerify { get; }

    public string? AuthorityFile => _values[Authority];

    public string? CertificateFile => _values[_names.Certificate];

    public string? KeyFile => _values[_names.Key] ?? CertificateFile;

    public static TargetSetting[] Describe(string certificate = "client_cert", string key = "client_key") =>
    [
        new("tls_skip_verify", "Whether to accept any certificate of the server. By default off."),
        new(Authority, "A PEM file with the authorities to trust instead of the system's."),
        new(certificate, "A PEM file with the certificate to present."),
        new(key, "A PEM file with its key."),
    ];

    /// <summary>The system's and the process's authorities as PEM; null if a library's own choice is right.</summary>
    public string? ExportAuthorities() =>
        IsOn && AuthorityFile is null ? _values.ListAllAuthorities()?.ExportCertificatePems() : null;

    /// <summary>Reads the files.</summary>
    public SslClientAuthenticationOptions Load(string host)
    {
        SslClientAuthenticationOptions options = _values.LoadTls(Authority, _names.Certificate, _names.Key);
        options.TargetHost = host;
        options.RemoteCertificateValidationCallback =
            SkipsVerify ? (_, _, _, _) => true : options.RemoteCertificateValidationCallback;
        return options;
    }
}
