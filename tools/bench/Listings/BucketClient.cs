using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;

namespace Ambry.Bench.Listings;

/// <summary>Sends signed requests to one bucket. An error response throws. Thread safe.</summary>
internal sealed class BucketClient(S3Target target) : IDisposable
{
    public const string Name = "listings";

    public static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public Task EnableVersioningAsync(CancellationToken token) => SendAsync(
        HttpMethod.Put,
        "?versioning=",
        new XElement("VersioningConfiguration", new XElement("Status", "Enabled")),
        token);

    /// <param name="resource">A key, then optionally a query with its parameters sorted by name.</param>
    public async Task<XElement?> SendAsync(HttpMethod method, string resource, XElement? body, CancellationToken token)
    {
        using var request = Request(method, resource);
        if (body is not null)
        {
            byte[] bytes = Encoding.UTF8.GetBytes(body.ToString(SaveOptions.DisableFormatting));
#pragma warning disable CA5351 // The protocol asks for Content-MD5; it secures nothing.
            request.Content = new ByteArrayContent(bytes) { Headers = { ContentMD5 = MD5.HashData(bytes) } };
#pragma warning restore CA5351 // As above.
        }

        return await ReadDocumentAsync(request, token);
    }

    public async Task<XElement?> CopyAsync(string sourceKey, string resource, CancellationToken token)
    {
        using var request = Request(HttpMethod.Put, resource);
        request.Headers.Add(HeaderSigner.CopySource, $"/{Name}/{sourceKey}");
        return await ReadDocumentAsync(request, token);
    }

    /// <summary>Returns the total milliseconds of the requests. Object requests ask for the last 100 bytes.</summary>
    public async Task<double> TimeAsync(HttpMethod method, string resource, int atOnce, CancellationToken token)
    {
        long begun = TimeProvider.System.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, atOnce).Select(async _ =>
        {
            using var request = Request(method, resource);
            request.Headers.Range = resource.StartsWith('?') ? null : new(null, 100);
            using var answer = await SendAsync(request, token);
            await answer.Content.CopyToAsync(Stream.Null, token);
        }));
        return TimeProvider.System.GetElapsedTime(begun).TotalMilliseconds;
    }

    public void Dispose() => _http.Dispose();

    private HttpRequestMessage Request(HttpMethod method, string resource) =>
        new(method, new Uri(target.Endpoint, $"/{Name}/{resource}"));

    private async Task<XElement?> ReadDocumentAsync(HttpRequestMessage request, CancellationToken token)
    {
        using var answer = await SendAsync(request, token);
        string text = await answer.Content.ReadAsStringAsync(token);
        return text.Length == 0 ? null : XElement.Parse(text);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token)
    {
        Uri uri = request.RequestUri!;
        target.ToSigner().Sign(request, uri.AbsolutePath, uri.Query.TrimStart('?'), TimeProvider.System.GetUtcNow());
        var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token);
        return answer.IsSuccessStatusCode ? answer : throw new InvalidOperationException(
            $"{request.Method} {uri}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(token)}");
    }
}
