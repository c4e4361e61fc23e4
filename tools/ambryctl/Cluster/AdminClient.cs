using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// A client for admin listeners. Failures are returned, not thrown; every request has a timeout and a size limit.
/// Thread safe.
/// </summary>
internal sealed class AdminClient : IDisposable
{
    /// <summary>The map of a hundred thousand partitions takes half of it.</summary>
    private const int MaxAnswerBytes = 64 * 1024 * 1024;

    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(2);

    /// <summary>Includes the TLS handshake, which is slow on a busy machine.</summary>
    private static readonly TimeSpan SecureConnectLimit = TimeSpan.FromSeconds(10);

    /// <summary>A node opens new stores before it answers.</summary>
    private static readonly TimeSpan PutLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http;
    private readonly string _scheme;

    public AdminClient(AdminLink link)
    {
        _scheme = link.IsSecure ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;
        _http = new HttpClient(new LocalToken(new SocketsHttpHandler
        {
            ConnectTimeout = link.IsSecure ? SecureConnectLimit : ConnectLimit,
            AllowAutoRedirect = false,

            // An admin listener is never reached through a web proxy.
            UseProxy = false,
            SslOptions = link.ToSslOptions(),
        }))
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = MaxAnswerBytes,
        };
        if (!string.IsNullOrEmpty(link.Bearer))
        {
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", link.Bearer);
        }
    }

    /// <summary>Sends the request of an operation, with the operation's timeout.</summary>
    public Task<AdminAnswer> SendAsync<TRequest, TResponse>(
        DataNodeId admin, AdminOperation<TRequest, TResponse> operation, TRequest request, CancellationToken token)
        where TRequest : class
        where TResponse : class => SendAsync(admin, operation, request, operation.Timeout, token);

    public Task<AdminAnswer> SendAsync<TRequest, TResponse>(
        DataNodeId admin,
        AdminOperation<TRequest, TResponse> operation,
        TRequest request,
        TimeSpan limit,
        CancellationToken token)
        where TRequest : class
        where TResponse : class
    {
        (string target, string? header, byte[]? body) = RequestCodec.Encode(operation, request);
        return SendAsync(admin, target, new HttpMethod(operation.Method), limit, Prepare, token);

        void Prepare(HttpRequestMessage message)
        {
            if (header is not null)
            {
                message.Headers.TryAddWithoutValidation(operation.Header!, header);
            }

            if (body is not null)
            {
                message.Content = new ByteArrayContent(body);
                message.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
            }
        }
    }

    /// <summary>Sends a node a map derived from its version <paramref name="baseVersion"/>.</summary>
    public Task<AdminAnswer> PutMapAsync(DataNodeId admin, byte[] map, long baseVersion, CancellationToken token) =>
        SendAsync(admin, ClusterApi.PutMap, new PutMapRequest(Formats.Number(baseVersion), map), PutLimit, token);

    /// <summary>Copies a long response to <paramref name="target"/>, with an idle timeout only.</summary>
    /// <param name="copied">Called with the number of bytes copied so far.</param>
    /// <returns>The response without its body; a failure if it was truncated.</returns>
    public async Task<AdminAnswer> DownloadAsync(
        DataNodeId admin,
        AdminOperation<NoRequest, Download> operation,
        Stream target,
        Action<long> copied,
        CancellationToken token)
    {
        using var timed = CancellationTokenSource.CreateLinkedTokenSource(token);
        timed.CancelAfter(SilenceLimit);
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, UriOf(admin, operation.Template));
            using HttpResponseMessage answer = await _http.SendAsync(
                request, HttpCompletionOption.ResponseHeadersRead, timed.Token);
            if (!answer.IsSuccessStatusCode)
            {
                return new AdminAnswer(
                    answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(timed.Token), null);
            }

            await using Stream body = await answer.Content.ReadAsStreamAsync(timed.Token);
            await CopyAsync(body, target, copied, timed);
            return new AdminAnswer(answer.StatusCode, [], null);
        }
        catch (Exception fault) when (fault is HttpRequestException or SocketException or UriFormatException
            or HttpIOException)
        {
            return new AdminAnswer(null, [], $"broke off: {AdminLink.Explain(fault)}");
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return new AdminAnswer(null, [], $"nothing came for {SilenceLimit.TotalSeconds:F0} s");
        }
    }

    /// <summary>Passes each line of a long response to <paramref name="take"/>, with an idle timeout only.</summary>
    /// <param name="take">Its exceptions reach the caller.</param>
    /// <returns>The response without its body; a failure if it was truncated.</returns>
    public async Task<AdminAnswer> ReadLinesAsync(
        DataNodeId admin, string pathAndQuery, Func<string, ValueTask> take, CancellationToken token)
    {
        using var timed = CancellationTokenSource.CreateLinkedTokenSource(token);
        timed.CancelAfter(SilenceLimit);
        bool isTaking = false;
        try
        {
            using HttpResponseMessage answer = await _http.GetAsync(
                UriOf(admin, pathAndQuery), HttpCompletionOption.ResponseHeadersRead, timed.Token);
            if (!answer.IsSuccessStatusCode)
            {
                return new AdminAnswer(answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(timed.Token), null);
            }

            using var lines = new StreamReader(
                await answer.Content.ReadAsStreamAsync(timed.Token), bufferSize: 1 << 16);
            while (await lines.ReadLineAsync(timed.Token) is { } line)
            {
                isTaking = true;
                await take(line);
                isTaking = false;
                timed.CancelAfter(SilenceLimit);
            }

            return new AdminAnswer(answer.StatusCode, [], null);
        }
        catch (Exception fault) when (!isTaking
            && fault is HttpRequestException or SocketException or UriFormatException or IOException)
        {
            return new AdminAnswer(null, [], $"not reachable: {AdminLink.Explain(fault)}");
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return new AdminAnswer(null, [], "no answer in time");
        }
    }

    public void Dispose() => _http.Dispose();

    private Uri UriOf(DataNodeId admin, string pathAndQuery) =>
        new(new UriBuilder(_scheme, admin.Host, admin.Port).Uri, pathAndQuery);

    private static async Task CopyAsync(
        Stream body, Stream target, Action<long> copied, CancellationTokenSource timed)
    {
        byte[] buffer = new byte[1 << 16];
        long total = 0;
        int read;
        while ((read = await body.ReadAsync(buffer, timed.Token)) > 0)
        {
            await target.WriteAsync(buffer.AsMemory(0, read), timed.Token);
            copied(total += read);
            timed.CancelAfter(SilenceLimit);
        }
    }

    private async Task<AdminAnswer> SendAsync(
        DataNodeId admin,
        string pathAndQuery,
        HttpMethod method,
        TimeSpan limit,
        Action<HttpRequestMessage> prepare,
        CancellationToken token)
    {
        using var timed = CancellationTokenSource.CreateLinkedTokenSource(token);
        timed.CancelAfter(limit);
        try
        {
            using var request = new HttpRequestMessage(method, UriOf(admin, pathAndQuery));
            prepare(request);
            using HttpResponseMessage answer = await _http.SendAsync(request, timed.Token);
            return new AdminAnswer(answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(timed.Token), null)
            {
                ForkHosts = answer.Headers.TryGetValues(ClusterApi.ForkHostsHeader, out var hosts) ? hosts.First() : "",
            };
        }
        catch (Exception fault) when (fault is HttpRequestException or SocketException or UriFormatException)
        {
            return new AdminAnswer(null, [], $"not reachable: {AdminLink.Explain(fault)}");
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return new AdminAnswer(null, [], timed.IsCancellationRequested
                ? $"no answer within {limit.TotalSeconds:F0} s"
                : "not reachable: no connection came about in time");
        }
    }
}

/// <param name="Status">Null when there was no response; <paramref name="Fault"/> then gives the reason.</param>
internal readonly record struct AdminAnswer(HttpStatusCode? Status, byte[] Body, string? Fault)
{
    /// <summary>See <see cref="ClusterApi.ForkHostsHeader"/>; empty without that header.</summary>
    public string ForkHosts { get; init; } = "";

    public const string WantsToken = "it wants the admin token: --token, or AMBRY_ADMIN_TOKEN. "
        + "A generated one is in the file admin-token of the server's data folder";

    private const int MaxShownCharacters = 300;

    public bool IsSuccess => Status is { } status && (int)status is >= 200 and < 300;

    public string Text => System.Text.Encoding.UTF8.GetString(Body).Trim();

    /// <summary>Returns the body as the response of an operation, whatever the status; null if it is none.</summary>
    public T? TryRead<T>()
        where T : class => (T?)(
        typeof(T) == typeof(TextLine) ? new TextLine(Text)
        : typeof(T) == typeof(Download) ? Download.Of(Body)
        : AdminJson.TryRead(Body, typeof(T)));

    /// <summary>A one-line description of the failure.</summary>
    public string Problem
    {
        get
        {
            if (Fault is not null)
            {
                return Fault;
            }

            string text = Text;
            if (text.Length > MaxShownCharacters)
            {
                text = text[..MaxShownCharacters] + "...";
            }

            return Status == HttpStatusCode.Unauthorized
                ? WantsToken
                : $"{(int)Status!.Value} {Status} {text.ReplaceLineEndings(" ")}".TrimEnd();
        }
    }
}
