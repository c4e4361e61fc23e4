using Ambry.Network;

namespace Ambry.Configuration;

/// <summary>The configuration of IAM and STS, and its keys. Immutable.</summary>
internal sealed record IdentitySettings
{
    public static readonly SettingsKey<ListenAddress> ListenKey = SettingsKeys.Address(
        "iam.listen", "An additional listener that serves only IAM and STS. The S3 listener serves them too.");

    public static readonly SettingsKey<string> CertificateKey = SettingsKeys.Text(
        "iamTls.certificate", null, "a PEM file", "Certificate of that listener, like `s3Tls.certificate`.");

    public static readonly SettingsKey<string> PrivateKeyKey = SettingsKeys.Text(
        "iamTls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<IReadOnlyList<string>> PrivateOriginsKey = SettingsKeys.TextList(
        "oidc.privateOrigins",
        "origins, such as https://keycloak.internal:8443",
        "OIDC providers that the gateway may contact at a private address or over plain HTTP.");

    public static readonly SettingsKey<string> AccessFileKey = SettingsKeys.Text(
        "accessFile",
        null,
        "a YAML or JSON file",
        "IAM users, groups, roles, policies and keys as code, applied at the start and whenever the file changes.");

    public static readonly IReadOnlyList<SettingsKey> Keys =
        [ListenKey, CertificateKey, PrivateKeyKey, PrivateOriginsKey, AccessFileKey];

    /// <summary>Null without a listener of its own.</summary>
    public ListenAddress? Listen { get; init; }

    public TlsFiles? Tls { get; init; }

    public IReadOnlyList<string> PrivateOrigins { get; init; } = [];

    /// <summary>The full path of the access file; null for none.</summary>
    public string? AccessFile { get; init; }

    /// <param name="toPath">Resolves a path against the folder of the configuration file.</param>
    public static IdentitySettings Read(SettingsReader file, TlsFiles? tls, Func<string?, string?> toPath)
    {
        ListenAddress? listen = file.Get(ListenKey);
        IReadOnlyList<string> origins = file.Get(PrivateOriginsKey)!;
        if (!origins.All(OutboundGuard.IsOrigin))
        {
            file.AddFault(PrivateOriginsKey.Name, $"must be {PrivateOriginsKey.Range}");
        }

        if (tls is not null && !file.Has(ListenKey.Name))
        {
            file.AddFault("iamTls", $"means nothing without {ListenKey.Name}");
        }

        foreach (SettingsKey key in Keys.Where(key => file.Has(key.Name) && !file.Has("s3")))
        {
            file.AddFault(key.Name, $"means nothing without {ServerSettings.S3Listen.Name}");
        }

        return new IdentitySettings
        {
            Listen = listen is null ? null : listen with { IsSecure = tls is not null },
            Tls = tls,
            PrivateOrigins = origins,
            AccessFile = toPath(file.Get(AccessFileKey)),
        };
    }
}
