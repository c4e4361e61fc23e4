using System.Net;
using System.Text.RegularExpressions;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>
/// A connection string of libpq, in either form, for one server over TCP. A fault quotes no part of the text, because a
/// password with a wrong quote can end up anywhere in it. Immutable.
/// </summary>
internal sealed partial class PostgresConnectionString
{
    private const string Setting = "connection_string";

    private static readonly string[] Keywords =
    [
        "host", "port", "user", "password", "dbname", "sslmode", "sslrootcert", "sslcert", "sslkey", "sslpassword",
        "connect_timeout", "application_name", "options", "search_path", "channel_binding", "sslnegotiation",

        // These change nothing for one server that is written to in UTF-8.
        "target_session_attrs", "gssencmode", "client_encoding", "fallback_application_name", "binary_parameters",
        "sslsni", "keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count",
    ];

    private readonly TargetSettings _values;

    /// <exception cref="FormatException">The text is malformed or has an unknown keyword.</exception>
    public PostgresConnectionString(string text)
    {
        text = text.Trim();
        Match url = UrlPattern().Match(text);
        _values = new TargetSettings(url.Success ? ParseUrl(url) : ParsePairs(text));
        if (_values.Values.Keys.Except(Keywords).Any())
        {
            throw new FormatException($"the keywords of {Setting} are {string.Join(", ", Keywords)}");
        }

        string host = this["host"] ?? "localhost";
        Server = Uri.CheckHostName(host) != UriHostNameType.Unknown
            ? new DnsEndPoint(host, _values.Number("port", 5432, 1, ushort.MaxValue))
            : throw new FormatException($"{Setting} must have one host, by name or IP address");
        SslMode = _values.Choice("sslmode", "prefer", "disable", "allow", "require", "verify-ca", "verify-full");
        SslMode = (SslMode, this["sslrootcert"]) switch
        {
            (not "disable", "system") => "verify-full",
            ("require", not null) => "verify-ca",
            _ => SslMode,
        };
        ChannelBinding = _values.Choice("channel_binding", "prefer", "disable", "require");
        Negotiation = _values.Choice("sslnegotiation", "postgres", "direct");
        _values.Choice("gssencmode", "prefer", "disable");
        TimeoutSeconds = _values.Number("connect_timeout", 10, 0, 1024);
    }

    public DnsEndPoint Server { get; }

    /// <summary>As libpq applies it: an authority is never named in vain.</summary>
    public string SslMode { get; }

    public string? AuthorityFile => this["sslrootcert"] is not "system" and var file ? file : null;

    public string ChannelBinding { get; }

    public string Negotiation { get; }

    public int TimeoutSeconds { get; }

    public string?[] Secrets => [this["password"], this["sslpassword"]];

    public string? this[string keyword] => _values[keyword];

    private static Dictionary<string, string> ParseUrl(Match url)
    {
        var values = ((string[])["user", "password", "host", "port", "dbname"])
            .ToDictionary(keyword => keyword, keyword => Uri.UnescapeDataString(url.Groups[keyword].Value));
        foreach (string pair in url.Groups["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = pair.Split('=', 2);
            values[parts[0]] = parts is [_, var value] ? Uri.UnescapeDataString(value) : throw Malformed();
        }

        return values;
    }

    private static Dictionary<string, string> ParsePairs(string text)
    {
        var values = new Dictionary<string, string>();
        int end = 0;
        foreach (Match pair in PairPattern().Matches(text))
        {
            values[pair.Groups["key"].Value] = EscapePattern().Replace(pair.Groups["value"].Value, "$1");
            end += pair.Length;
        }

        return end > 0 && end == text.Length ? values : throw Malformed();
    }

    private static FormatException Malformed() =>
        new($"{Setting} must be like 'host=HOST user=USER dbname=NAME' or postgres://USER:PASSWORD@HOST/NAME");

    [GeneratedRegex(@"\Apostgres(?:ql)?://(?:(?<user>[^:@/]*)(?::(?<password>[^@/]*))?@)?"
        + @"(?:\[(?<host>[^\]]+)\]|(?<host>[^:/?@]*))(?::(?<port>[0-9]+))?"
        + @"(?:/(?<dbname>[^?@]*))?(?:\?(?<query>.*))?\z")]
    private static partial Regex UrlPattern();

    [GeneratedRegex(
        @"\G(?<key>\w+)\s*=(?>\s*)(?:'(?<value>(?:[^'\\]|\\.)*)'|(?!')(?<value>(?:[^\s\\]|\\.)*))\s*",
        RegexOptions.Singleline)]
    private static partial Regex PairPattern();

    [GeneratedRegex(@"\\(.)", RegexOptions.Singleline)]
    private static partial Regex EscapePattern();
}
