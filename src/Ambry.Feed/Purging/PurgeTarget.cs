using System.Net;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.S3.Names;
using Ambry.S3.Websites;

namespace Ambry.Feed.Purging;

/// <summary>Sends PURGE to a cache for each changed key, by URL or by surrogate key. Thread safe.</summary>
internal sealed class PurgeTarget : IEventTarget
{
    public static readonly TargetType Type = new(
        KnownTarget.PurgeType,
        [
            new("endpoint", "The cache that gets the PURGE requests, as a URL without a path.") { IsRequired = true },
            new(Buckets, "The buckets whose changes are purged, separated by commas, or `*`.") { IsRequired = true },
            new("by", "`url`, the default, or `key` for the header Surrogate-Key."),
            new("hosts", "The host names of the site, separated by commas. By default `{bucket}`, the bucket's name."),
            new("auth_token", "A bearer token, or with a blank the whole Authorization header.") { IsSecret = true },
            new("cert_authority", "A PEM file with the authorities to trust instead of the system's."),
            new("client_cert", "A PEM file with the certificate to present."),
            new("client_key", "A PEM file with its key."),
        ],
        Check)
    {
        OpenAsync = (settings, _) => Task.FromResult<IEventTarget>(new PurgeTarget(settings)),
    };

    private const string Buckets = "buckets";
    private const string Placeholder = "{bucket}";
    private const int HostsMax = 16;
    private const int ConnectionsMax = 256;

    /// <summary>Dot segments and escapes are part of the URL under which the cache keeps an object.</summary>
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly HttpClient _http;
    private readonly string _origin;
    private readonly string[] _hosts;
    private readonly bool _isByKey;
    private readonly string? _authorization;

    private PurgeTarget(TargetSettings settings)
    {
        Uri endpoint = settings.Url("endpoint", "https", "http");
        (_origin, _hosts) = (endpoint.GetLeftPart(UriPartial.Authority), HostsOf(settings));
        _isByKey = settings.Choice("by", "url", "key") == "key";
        _authorization = settings["auth_token"] is { } token ? token.Contains(' ') ? token : $"Bearer {token}" : null;
        _http = new HttpClient(TargetAddresses.CreateHandler(endpoint, settings, ConnectionsMax))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    public bool Reconnects => true;

    /// <summary>The names of the buckets of a purge target, or "*".</summary>
    public static string[] BucketsOf(TargetDefinition target) => Split(target.Shown.GetValueOrDefault(Buckets));

    public static bool Covers(TargetDefinition target, string bucket) =>
        BucketsOf(target).Any(name => name == "*" || name == bucket);

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        int slash = message.Key.IndexOf('/', StringComparison.Ordinal);
        string bucket = slash > 0 ? message.Key[..slash] : "ambry-test";
        string key = message.IsTest ? $"ambry-test-{message.Id}" : message.Key[(slash + 1)..];
        bool isProven = true;
        foreach (string host in _hosts)
        {
            foreach (string path in _isByKey ? ["/"] : PathsOf(key, message.IndexSuffix))
            {
                string site = host.Replace(Placeholder, bucket, StringComparison.Ordinal);
                int status = await PurgeAsync(site, path, WebsiteUrls.SurrogateKeyOf(bucket, key), token);

                // A cache that refuses one URL or host has not cached it either, and it must not stop the others.
                bool isUnserved = !message.IsTest && status switch
                {
                    421 => true,
                    400 or 414 => !_isByKey,
                    403 => !_isByKey && IsConfirmed(await PurgeAsync(site, $"/ambry-test-{message.Id}", "", token)),
                    _ => false,
                };
                if (!IsConfirmed(status) && !isUnserved)
                {
                    throw new IOException($"the cache answered {status}");
                }

                isProven &= !message.IsTest || status < 300 || await ProveAsync(site, bucket, token);
            }
        }

        if (!isProven)
        {
            throw new UnreceivedException("the cache keeps no copy of the home page, so no purge was seen to work");
        }
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>The key's own path and its folder's, each as SDKs and as browsers escape it.</summary>
    private static IEnumerable<string> PathsOf(string key, string? index)
    {
        bool isIndex = index is not null && (key == index || key.EndsWith($"/{index}", StringComparison.Ordinal));
        string[] names = isIndex ? [key, key[..^index!.Length]] : [key];

        // Some caches read a final asterisk as a wildcard.
        return names.Select(WebsiteUrls.EscapeKey)
            .Union(names.Where(name => !name.EndsWith('*')).Select(WebsiteUrls.EscapeKeyAsBrowser))
            .Select(path => $"/{path}");
    }

    private static string[] Split(string? list) => list?.Split(',', StringSplitOptions.TrimEntries) ?? [];

    private static string[] HostsOf(TargetSettings settings) => Split(settings["hosts"] ?? Placeholder);

    private static bool IsHost(string pattern)
    {
        using var probe = new HttpRequestMessage();
        string host = pattern.Replace(Placeholder, "bucket", StringComparison.Ordinal);
        return !host.AsSpan().ContainsAnyExceptInRange('!', '~')
            && probe.Headers.TryAddWithoutValidation("Host", host) && probe.Headers.Host == host;
    }

    private static DnsEndPoint[] Check(TargetSettings settings)
    {
        Uri url = settings.Url("endpoint", "https", "http");
        bool isOfSeveral = settings.Choice("by", "url", "key") == "url" && Split(settings[Buckets]) is not [not "*"];
        string? fault = url is not { PathAndQuery: "/", UserInfo: "" } ? "endpoint must have no path and no user"
            : !Split(settings[Buckets]).All(name => name == "*" || BucketName.IsWellFormed(name))
                ? $"{Buckets} must be names of buckets, or *"
            : HostsOf(settings) is var hosts && (hosts.Length > HostsMax || !hosts.All(IsHost))
                ? $"hosts must be at most {HostsMax} host names, each perhaps with a port"
            : isOfSeveral && !hosts.All(host => host.Contains(Placeholder, StringComparison.Ordinal))
                ? $"with several buckets, each host needs {Placeholder}, or one bucket could purge another's pages"
            : settings["auth_token"].AsSpan().ContainsAnyExceptInRange(' ', '~')
                ? "auth_token must be one line of ASCII"
            : null;
        return fault is null ? [new DnsEndPoint(url.IdnHost, url.Port)] : throw new FormatException(fault);
    }

    /// <summary>Some caches answer 404 or 412 for a URL that they lack.</summary>
    private static bool IsConfirmed(int status) => status is (>= 200 and < 300) or 404 or 412;

    /// <summary>
    /// A server that knows no PURGE answers 404 too. So this fetches the home page through the cache, and purges it.
    /// Returns false if that shows only that the cache is in front of a store and answers PURGE by itself.
    /// </summary>
    private async Task<bool> ProveAsync(string host, string bucket, CancellationToken token)
    {
        const string OfStore = "x-amz-request-id";
        using var get = new HttpRequestMessage(HttpMethod.Get, _origin) { Headers = { Host = host } };
        using var page = await _http.SendAsync(get, HttpCompletionOption.ResponseHeadersRead, token);
        await page.Content.CopyToAsync(Stream.Null, token);
        string key = page.Headers.TryGetValues(WebsiteUrls.SurrogateKeyHeader, out var keys)
            ? keys.First().Split(' ')[0]
            : WebsiteUrls.SurrogateKeyOf(bucket, "index.html");
        using var purge = await SendAsync(host, "/", key, token);
        return purge.IsSuccessStatusCode || (page.Headers.Contains(OfStore) && !purge.Headers.Contains(OfStore))
            ? purge.IsSuccessStatusCode
            : throw new IOException(
                $"it answered {(int)purge.StatusCode} also for a page that was just fetched, so it purges nothing");
    }

    private async Task<int> PurgeAsync(string host, string path, string surrogateKey, CancellationToken token)
    {
        using var response = await SendAsync(host, path, surrogateKey, token);
        return (int)response.StatusCode;
    }

    private async Task<HttpResponseMessage> SendAsync(
        string host, string path, string surrogateKey, CancellationToken token)
    {
        using var request = new HttpRequestMessage(new HttpMethod("PURGE"), new Uri(_origin + path, Verbatim));
        request.Headers.Host = host;
        request.Headers.Add("User-Agent", "Ambry.S3");
        _ = _isByKey && request.Headers.TryAddWithoutValidation(WebsiteUrls.SurrogateKeyHeader, surrogateKey);
        _ = _authorization is not null && request.Headers.TryAddWithoutValidation("Authorization", _authorization);
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token);
    }
}
