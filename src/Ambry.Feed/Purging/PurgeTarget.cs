using System.Net;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.S3.Client;
using Ambry.S3.Websites;

namespace Ambry.Feed.Purging;

/// <summary>Sends PURGE to a cache for each changed key, by URL or by surrogate key. Thread safe.</summary>
internal sealed class PurgeTarget : IEventTarget
{
    public static readonly TargetType Type = new(
        KnownTarget.PurgeType,
        [
            new("endpoint", "The cache that gets the PURGE requests, as a URL without a path.") { IsRequired = true },
            CachedSite.Buckets,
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

    private const int ConnectionsMax = 256;

    private readonly HttpClient _http;
    private readonly string _origin;
    private readonly CachedSite _site;
    private readonly string? _authorization;

    private PurgeTarget(TargetSettings settings)
    {
        Uri endpoint = settings.Url("endpoint", "https", "http");
        (_origin, _site) = (endpoint.GetLeftPart(UriPartial.Authority), new CachedSite(settings));
        _authorization = settings["auth_token"] is { } token ? token.Contains(' ') ? token : $"Bearer {token}" : null;
        _http = new HttpClient(TargetAddresses.CreateHandler(endpoint, settings, ConnectionsMax))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    public bool Reconnects => true;

    /// <summary>The names of the buckets of a purge target, or "*".</summary>
    public static string[] BucketsOf(TargetDefinition target) =>
        CachedSite.Split(target.Shown.GetValueOrDefault(CachedSite.Buckets.Name));

    public static bool Covers(TargetDefinition target, string bucket) =>
        BucketsOf(target).Any(name => name == "*" || name == bucket);

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        var (bucket, key) = _site.ObjectOf(message);
        if (message.IsTest && _site.IsByKey)
        {
            await RequireOtherThanFastlyAsync(bucket, key, token);
        }

        bool isProven = true;
        foreach (string site in _site.HostsOf(bucket))
        {
            foreach (string path in PathsOf(bucket, key, message.IndexSuffix))
            {
                int status = await PurgeAsync(site, path, WebsiteUrls.SurrogateKeyOf(bucket, key), token);

                // A cache that refuses one URL or host has not cached it either, and it must not stop the others.
                bool isUnserved = !message.IsTest && status switch
                {
                    421 => true,
                    400 or 414 => !_site.IsByKey,
                    403 => !_site.IsByKey
                        && IsConfirmed(await PurgeAsync(site, $"/ambry-test-{message.Id}", "", token)),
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

    /// <summary>Some caches read a final asterisk as a wildcard.</summary>
    private IEnumerable<string> PathsOf(string bucket, string key, string? index) =>
        _site.IsByKey ? ["/"] : _site.PathsOf(bucket, key, index).Where(path => !path.EndsWith('*'));

    private static DnsEndPoint[] Check(TargetSettings settings)
    {
        Uri url = settings.Url("endpoint", "https", "http");
        _ = new CachedSite(settings);
        string? fault = url is not { PathAndQuery: "/", UserInfo: "" } ? "endpoint must have no path and no user"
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

    /// <summary>Fastly ignores the header, and confirms a purge of the home page.</summary>
    private async Task RequireOtherThanFastlyAsync(string bucket, string key, CancellationToken token)
    {
        using var response =
            await SendAsync(_site.HostsOf(bucket).First(), "/", WebsiteUrls.SurrogateKeyOf(bucket, key), token);
        if (FastlyApi.ConfirmsUrl(await ResponseReader.ReadAsync(response, token)))
        {
            throw new IOException("it answers like Fastly, which takes keys only at its API; use the type fastly");
        }
    }

    private async Task<int> PurgeAsync(string host, string path, string surrogateKey, CancellationToken token)
    {
        using var response = await SendAsync(host, path, surrogateKey, token);
        return (int)response.StatusCode;
    }

    private async Task<HttpResponseMessage> SendAsync(
        string host, string path, string surrogateKey, CancellationToken token)
    {
        var url = new Uri(_origin + path, CachedSite.Verbatim);
        using var request = new HttpRequestMessage(new HttpMethod("PURGE"), url);
        request.Headers.Host = host;
        request.Headers.Add("User-Agent", "Ambry.S3");
        if (_site.IsByKey)
        {
            request.Headers.TryAddWithoutValidation(WebsiteUrls.SurrogateKeyHeader, surrogateKey);
        }

        if (_authorization is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", _authorization);
        }

        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token);
    }
}
