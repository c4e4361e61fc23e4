using Ambry.Network;

namespace Ambry.Configuration;

/// <summary>The configuration of the web console, and its keys. Immutable.</summary>
internal sealed record ConsoleSettings
{
    public static readonly SettingsKey<bool> EnabledKey = SettingsKeys.Switch(
        "console.enabled", true, "Whether an S3 gateway serves the web console on its admin listener.");

    public static readonly SettingsKey<string> UrlKey = SettingsKeys.Text(
        "console.url",
        null,
        "a URL, such as https://example.com/storage/console/",
        "The address under which browsers know the console. OIDC needs it behind a proxy.");

    public static readonly SettingsKey<string> S3UrlKey = SettingsKeys.Text(
        "console.s3Url",
        null,
        "a URL without a path, such as https://s3.example.com",
        "The public address of S3, for share links. By default the console's host with the port of `s3.listen`.");

    public static readonly SettingsKey<TimeSpan> SessionLifeKey = SettingsKeys.Duration(
        "console.sessionLife", "12h", "15m", "36h", "How long a sign-in to the console lasts at most.");

    public static readonly SettingsKey<IReadOnlyList<string>> GatewaysKey = SettingsKeys.TextList(
        "console.gateways",
        "origins, such as https://gateway1:9001",
        "The admin listeners of all gateways, whose activity and jobs the console shows together. A cluster from URLs "
            + "knows them by itself.");

    public static readonly SettingsKey<string> IssuerKey = SettingsKeys.Text(
        "consoleOidc.issuer", null, "a URL", "The OIDC provider that the sign-in page offers, as registered in IAM.");

    public static readonly SettingsKey<string> ClientIdKey = SettingsKeys.Text(
        "consoleOidc.clientId", null, "text", "The console's client id at that provider.");

    public static readonly SettingsKey<string> ClientSecretKey = SettingsKeys.Text(
        "consoleOidc.clientSecret", null, "text", "The client's secret, unless it is a public client.") with
    {
        IsSecret = true,
    };

    public static readonly SettingsKey<IReadOnlyList<string>> RolesKey = SettingsKeys.TextList(
        "consoleOidc.roles",
        "names of the root account's roles, or ARNs",
        "A person gets the first of these roles whose trust policy admits the ID token.");

    public static readonly SettingsKey<string> ScopeKey = SettingsKeys.Text(
        "consoleOidc.scope", "openid profile email", "scopes, separated by spaces", "The scopes that are requested.");

    public bool IsEnabled { get; init; }

    /// <summary>Ends with a slash; null if none is configured.</summary>
    public Uri? Url { get; init; }

    public Uri? S3Url { get; init; }

    public IReadOnlyList<string> Gateways { get; init; } = [];

    /// <summary>The console's address if S3 has the same origin, as in MinIO's layout with /minio/ui/.</summary>
    public Uri? UrlBesideS3 => IsEnabled && Url is { } url
        && (S3Url?.IsBaseOf(url) == true || url.AbsolutePath.StartsWith("/minio/ui/", StringComparison.Ordinal))
            ? url
            : null;

    public TimeSpan SessionLife { get; init; } = SessionLifeKey.Absent;

    public ConsoleOidc? Oidc { get; init; }

    public static ConsoleSettings Read(SettingsReader settings) => new()
    {
        IsEnabled = settings.Get(EnabledKey) && settings.Has("s3"),
        Url = ReadUrl(settings, UrlKey, mayHavePath: true),
        S3Url = ReadUrl(settings, S3UrlKey, mayHavePath: false) ?? settings.Get(ModeSettings.Minio)?.PublicUrl,
        SessionLife = settings.Get(SessionLifeKey),
        Gateways = ReadGateways(settings),
        Oidc = settings.Has("consoleOidc") ? ReadOidc(settings) : null,
    };

    /// <summary>Returns the URL with a final slash; null unless the text is a plain web address.</summary>
    public static Uri? ParseUrl(string? text) =>
        Uri.TryCreate(text?.Trim().TrimEnd('/') + "/", UriKind.Absolute, out Uri? url)
        && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
            ? url
            : null;

    /// <summary>The link to print; null without a console.</summary>
    public string? LinkAt(ListenAddress admin) => IsEnabled ? Url?.AbsoluteUri ?? $"{admin.ClientUrl}/console/" : null;

    private static IReadOnlyList<string> ReadGateways(SettingsReader settings)
    {
        IReadOnlyList<string> origins = settings.Get(GatewaysKey)!;
        if (!origins.All(OutboundGuard.IsOrigin))
        {
            settings.AddFault(GatewaysKey.Name, $"must be {GatewaysKey.Range}");
        }

        return origins;
    }

    private static Uri? ReadUrl(SettingsReader settings, SettingsKey<string> key, bool mayHavePath)
    {
        Uri? url = ParseUrl(settings.Get(key));
        if (settings.Get(key) is not null && (url is null || (!mayHavePath && url.AbsolutePath != "/")))
        {
            settings.AddFault(key.Name, $"must be {key.Range}");
        }

        return url;
    }

    private static ConsoleOidc ReadOidc(SettingsReader settings)
    {
        _ = ReadUrl(settings, IssuerKey, mayHavePath: true);
        if (settings.Get(RolesKey)!.Count == 0)
        {
            settings.AddFault(RolesKey.Name, "must name the role that people get");
        }

        return new ConsoleOidc(
            settings.Require(IssuerKey, "the provider's URL") ?? "",
            settings.Require(ClientIdKey, "the console's name at the provider") ?? "",
            settings.Get(ClientSecretKey),
            settings.Get(RolesKey)!,
            settings.Get(ScopeKey)!);
    }
}

internal sealed record ConsoleOidc(
    string Issuer, string ClientId, string? ClientSecret, IReadOnlyList<string> Roles, string Scope)
{
    public override string ToString() => $"{nameof(ConsoleOidc)} {Issuer}";
}
