using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Ambry.Configuration;

/// <summary>The configuration of a gateway's connections to other sites, and its keys. Immutable.</summary>
internal sealed record SiteSettings
{
    public static readonly SettingsKey<ListenAddress> ListenKey = SettingsKeys.Address(
        "site.listen",
        "The listener for the other sites of a group, with mutual TLS. A gateway without one still calls them.") with
    {
        Range = "an IP address, `localhost`, `*` or a host name, and a port. A name listens on every address",
        Parse = ReadListener,
    };

    public static readonly SettingsKey<string> AddressKey = SettingsKeys.Text(
        "site.address",
        null,
        "a host name or an IP address, and a port",
        "The address at which other sites reach that listener. By default `site.listen`, with the machine's host name "
        + "in place of a wildcard.") with
    {
        Type = "HOST:PORT",
    };

    public static readonly SettingsKey<TimeSpan> ReadTimeoutKey = SettingsKeys.Duration(
        "site.readTimeout", "1s", "1s", "1m", "How long a read that misses at this site waits for the other sites.");

    /// <summary>Null without a listener.</summary>
    public ListenAddress? Listen { get; init; }

    /// <summary>HOST:PORT; null without a listener.</summary>
    public string? Address { get; init; }

    public TimeSpan ReadTimeout { get; init; } = ReadTimeoutKey.Absent;

    public static SiteSettings Read(SettingsReader settings)
    {
        (ListenAddress? listen, string? address) = (settings.Get(ListenKey), settings.Get(AddressKey));
        if (settings.Has("site") && !settings.Has("s3"))
        {
            settings.AddFault("site", $"means nothing without {S3Settings.Listen.Name}");
        }
        else if (address is not null && !settings.Has(ListenKey.Name))
        {
            settings.AddFault(AddressKey.Name, $"means nothing without {ListenKey.Name}");
        }
        else if (address is not null && ToUrl(address) is null)
        {
            settings.AddFault(AddressKey.Name, "must be HOST:PORT as other sites dial it, such as s3.example.com:9443");
        }

        return new SiteSettings
        {
            Listen = listen is null ? null : new(IsName(listen.Host) ? "*" : listen.Host, listen.Port)
            {
                IsSecure = true,
            },
            Address = listen is null ? null : address ?? ToAddress(listen),
            ReadTimeout = settings.Get(ReadTimeoutKey),
        };
    }

    /// <summary>Returns the URL of a site's listener; null unless the text is one host with its port.</summary>
    public static Uri? ToUrl(string address) =>
        Uri.TryCreate($"https://{address}/", UriKind.Absolute, out Uri? url)
        && url is { UserInfo: "", PathAndQuery: "/", Fragment: "", Port: > 0 }
        && address.EndsWith(string.Create(CultureInfo.InvariantCulture, $":{url.Port}"), StringComparison.Ordinal)
        && !IsWildcard(url.Host)
            ? url
            : null;

    /// <summary>
    /// A name is not resolved: on its own machine it often gives a loopback address, or that of a NAT gateway.
    /// </summary>
    private static bool ReadListener(JsonElement element, out ListenAddress? value, out string fault)
    {
        string text = element.ValueKind == JsonValueKind.String ? element.GetString()! : element.GetRawText();
        if (!ListenAddress.TryParse(text, out value, out fault) && ToUrl(text) is { } url && IsName(url.Host))
        {
            (value, fault) = (new ListenAddress(url.Host, url.Port), "");
        }

        return value is not null;
    }

    private static bool IsName(string host) =>
        host != "localhost" && Uri.CheckHostName(host) == UriHostNameType.Dns && host.Any(char.IsLetter);

    private static bool IsWildcard(string host) => host == "*"
        || (IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? ip)
            && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any)));

    private static string ToAddress(ListenAddress listen) =>
        IsWildcard(listen.Host) ? $"{Dns.GetHostName()}:{listen.Port}"
        : listen.Host == "localhost" || IsName(listen.Host) ? $"{listen.Host}:{listen.Port}"
        : listen.ToEndPoint().ToString();
}
