using System.Net;
using System.Net.Sockets;
using Ambry.Bench;

namespace Ambry.Faults.Load;

/// <summary>
/// Sends signed requests without retries; the caller handles failures. Paths and queries need no escaping. Requests go
/// to one gateway until one fails there, then to the next. Thread safe.
/// </summary>
internal sealed class S3Client : IDisposable
{
    /// <summary>Longer than any response should take, including errors.</summary>
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectTimeout = TimeSpan.FromSeconds(5),
    })
    {
        Timeout = RequestLimit,
    };

    private readonly (Uri Address, HeaderSigner Signer)[] _gateways;
    private readonly TimeProvider _time;
    private int _failovers;

    public S3Client(IReadOnlyList<S3Endpoint> gateways, TimeProvider time)
    {
        _time = time;
        _gateways =
        [
            .. gateways.Select(
                to => (to.Address, new HeaderSigner(to.AccessKey, to.SecretKey, to.Region, to.Address.Authority))),
        ];
    }

    /// <param name="query">Parameters sorted by name.</param>
    /// <param name="headers">Sent unsigned.</param>
    public async Task<S3Answer> SendAsync(
        HttpMethod method,
        string path,
        string query = "",
        ReadOnlyMemory<byte> body = default,
        params (string Name, string Value)[] headers)
    {
        int failovers = Volatile.Read(ref _failovers);
        (Uri address, HeaderSigner signer) = _gateways[failovers % _gateways.Length];
        using var request = new HttpRequestMessage(
            method, new Uri(address, query.Length == 0 ? path : $"{path}?{query}"));
        if (method == HttpMethod.Put || method == HttpMethod.Post)
        {
            request.Content = new ReadOnlyMemoryContent(body);
        }

        foreach ((string name, string value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        signer.Sign(request, path, query, _time.GetUtcNow());
        S3Answer answer = await ExchangeAsync(request);
        if (answer.IsOpen)
        {
            Interlocked.CompareExchange(ref _failovers, failovers + 1, failovers);
        }

        return answer;
    }

    /// <summary>Returns to the first gateway.</summary>
    public void FailBack() => Volatile.Write(ref _failovers, 0);

    public void Dispose() => _http.Dispose();

    private async Task<S3Answer> ExchangeAsync(HttpRequestMessage request)
    {
        try
        {
            using HttpResponseMessage answer = await _http.SendAsync(request);
            byte[] content = await answer.Content.ReadAsByteArrayAsync();
            return new S3Answer(answer.StatusCode, content, answer.Headers.ETag?.Tag);
        }
        catch (Exception fault) when (fault is HttpRequestException or IOException or SocketException
            or OperationCanceledException)
        {
            return new S3Answer(null, [], null);
        }
    }
}

/// <summary>A response.</summary>
/// <param name="Status">Null when the response was missing or incomplete.</param>
internal sealed record S3Answer(HttpStatusCode? Status, byte[] Content, string? ETag)
{
    /// <summary>Whether the request may be retried: its outcome is unknown, or it was temporarily rejected.</summary>
    public bool IsOpen => Status is null or HttpStatusCode.ServiceUnavailable;

    /// <summary>The response in one line, for a report.</summary>
    public string Describe()
    {
        string text = System.Text.Encoding.UTF8.GetString(Content.AsSpan(0, Math.Min(Content.Length, 300)));
        return $"{(int?)Status} {text.ReplaceLineEndings(" ")}";
    }
}
