using System.Collections.Concurrent;
using System.Net;
using System.Text;

namespace Ambry.Network;

/// <summary>
/// Sends each request directly or through the proxy. The guard checks the addresses that the name has here. For an
/// origin that no operator has listed, the proxy gets a checked address instead of the name. Thread safe.
/// </summary>
internal sealed class ProxyHandler(
    OutboundNetwork network, OutboundProxy rules, OutboundGuard guard, Func<SocketsHttpHandler> createPool)
    : HttpMessageHandler
{
    private const int RoutesMax = 1024;
    private const int SocksPort = 1080;

    /// <summary>Behind a proxy, the name server may not answer for outside names at all.</summary>
    private static readonly TimeSpan ResolveLimit = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RouteLife = TimeSpan.FromMinutes(1);

    private readonly HttpMessageInvoker _direct = new(createPool());
    private readonly ConcurrentDictionary<string, Lazy<HttpMessageInvoker>> _proxies = [];
    private readonly ConcurrentDictionary<string, Route> _routes = [];

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (rules.Find(request.RequestUri!) is not { } proxy)
        {
            return await _direct.SendAsync(request, cancellationToken);
        }

        Route route = await FindRouteAsync(request.RequestUri!, cancellationToken);
        bool isDirect = route.IsDirect;
        try
        {
            return await SendByAsync(isDirect);
        }
        catch (Exception first) when (!rules.IsRequired && IsUnsent(first))
        {
            // Noted first, because the caller's time may end during the second attempt.
            route.IsDirect = !isDirect;
            try
            {
                return await SendByAsync(!isDirect);
            }
            catch (Exception second) when (IsUnsent(second))
            {
                route.IsDirect = isDirect;
                var (direct, proxied) = isDirect ? (first, second) : (second, first);
                throw new HttpRequestException(
                    HttpRequestError.ConnectionError,
                    $"directly: {direct.GetBaseException().Message}; by proxy: {proxied.GetBaseException().Message}");
            }
        }

        Task<HttpResponseMessage> SendByAsync(bool direct) => direct
            ? _direct.SendAsync(request, cancellationToken)
            : SendThroughAsync(proxy, route.Addresses, request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        _direct.Dispose();
        foreach (var pool in _proxies.Values.Where(pool => pool.IsValueCreated))
        {
            pool.Value.Dispose();
        }

        base.Dispose(disposing);
    }

    /// <summary>Whether the request has certainly not reached the server.</summary>
    private static bool IsUnsent(Exception fault) =>
        fault is OperationCanceledException { InnerException: TimeoutException } or HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                or HttpRequestError.ProxyTunnelError or HttpRequestError.SecureConnectionError,
        };

    private static bool IsSocks(Uri proxy) => proxy.Scheme is "socks5" or "socks5h";

    private static NetworkCredential? LoginOf(Uri proxy) => proxy.UserInfo.Split(':', 2) is var parts and not [""]
        ? new(Uri.UnescapeDataString(parts[0]), Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? ""))
        : null;

    private static Uri Move(Uri url, string origin) =>
        new(origin + url.PathAndQuery, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });

    private async ValueTask<Route> FindRouteAsync(Uri url, CancellationToken token)
    {
        string origin = $"{url.Scheme}://{url.Authority}";
        if (_routes.TryGetValue(origin, out Route? known) && TimeProvider.System.GetElapsedTime(known.At) < RouteLife)
        {
            return known;
        }

        if (_routes.Count >= RoutesMax)
        {
            _routes.Clear();
        }

        IPAddress[] found = await network.FindAddressesAsync(url.IdnHost, ResolveLimit, token);

        // The name of a container vanishes while it restarts.
        bool isPrivate = found is [] ? known?.IsDirect ?? !url.Host.Contains('.') : !found.Any(OutboundGuard.IsPublic);
        return _routes[origin] = new Route(found) { IsDirect = isPrivate && !rules.IsRequired };
    }

    private async Task<HttpResponseMessage> SendThroughAsync(
        Uri proxy, IPAddress[] found, HttpRequestMessage request, CancellationToken token)
    {
        (Uri url, string? host) = (request.RequestUri!, request.Headers.Host);
        if (found is [] ? !guard.AllowsUnresolved(url) : !found.All(address => guard.Allows(url, address)))
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, guard.Explain(url));
        }

        bool isForwarded = false;
        if (!guard.IsListed(url))
        {
            request.Headers.Host ??= url.Authority;
            request.RequestUri = Move(url, $"https://{new IPEndPoint(found.MinBy(a => a.AddressFamily)!, url.Port)}");
        }
        else if (url.Scheme == Uri.UriSchemeHttp && request.Method.Method == "PURGE")
        {
            // A proxy would replace the Host header, or purge its own cache. The runtime tunnels this scheme.
            request.RequestUri = Move(url, $"ws://{url.Authority}");
        }
        else if ((isForwarded = url.Scheme == Uri.UriSchemeHttp && !IsSocks(proxy)) && LoginOf(proxy) is { } login)
        {
            // Without waiting for the challenge, after which the body would be sent again.
            request.Headers.ProxyAuthorization =
                new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{login.UserName}:{login.Password}")));
        }

        try
        {
            HttpMessageInvoker pool = _proxies.GetOrAdd(url.Scheme, _ => new(() => CreatePool(proxy))).Value;
            HttpResponseMessage response = await pool.SendAsync(request, token);
            if (isForwarded && response.StatusCode == HttpStatusCode.ProxyAuthenticationRequired)
            {
                response.Dispose();
                throw new HttpRequestException(HttpRequestError.ProxyTunnelError, "the proxy refuses the login (407)");
            }

            return response;
        }
        finally
        {
            (request.RequestUri, request.Headers.Host, request.Headers.ProxyAuthorization) = (url, host, null);
        }
    }

    private HttpMessageInvoker CreatePool(Uri proxy)
    {
        int port = proxy.Port > 0 ? proxy.Port : SocksPort;
        SocketsHttpHandler pool = createPool();
        pool.UseProxy = true;
        pool.Proxy = new WebProxy($"{(IsSocks(proxy) ? "socks5" : "http")}://{proxy.Host}:{port}")
        {
            Credentials = LoginOf(proxy),
        };
        pool.ConnectCallback = (_, token) => ConnectAsync(proxy, port, token);
        return new HttpMessageInvoker(pool);
    }

    /// <summary>TLS to the proxy is set up here, because the pool's certificates are meant for the server.</summary>
    private ValueTask<Stream> ConnectAsync(Uri proxy, int port, CancellationToken token) =>
        proxy.Scheme == Uri.UriSchemeHttps
            ? ConfiguredServers.ConnectAsync(
                proxy.IdnHost, port, network.AddTrust(new() { TargetHost = proxy.IdnHost }), token)
            : ConfiguredServers.ConnectAsync(proxy.IdnHost, port, token);

    private sealed record Route(IPAddress[] Addresses)
    {
        public long At { get; } = TimeProvider.System.GetTimestamp();

        /// <summary>The way to try first. A lost update costs one attempt.</summary>
        public bool IsDirect { get; set; }
    }
}
