using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Xml.Linq;
using Ambry.Bench.Listings;
using Ambry.Bench.S3;

namespace Ambry.Bench.Growth;

/// <summary>
/// A multipart object. Its parts have the same random bytes, but an uploaded part begins with its number, and a copied
/// one with 0. An error response or a wrong byte throws.
/// </summary>
internal sealed class LargeObject(S3Target target, int partBytes, CancellationToken token) : IDisposable
{
    private const string Key = $"/{S3Context.Bucket}/large";
    private const string SourceKey = $"/{S3Context.Bucket}/source";
    private const int PartsAtOnce = 4;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly byte[] _content = S3Loads.Content(partBytes);
    private readonly ConcurrentDictionary<int, string> _eTags = [];
    private string _upload = "";
    private int _uploaded;

    public async Task BeginAsync()
    {
        using var answer = await SendAsync(new(HttpMethod.Post, $"{Key}?uploads="));
        _upload = Uri.EscapeDataString(await ValueAsync(answer, "UploadId"));
    }

    public Task UploadAsync(int parts)
    {
        _uploaded = parts;
        var options = new ParallelOptions { MaxDegreeOfParallelism = PartsAtOnce, CancellationToken = token };
        return Parallel.ForAsync(1, parts + 1, options, async (number, _) =>
        {
            var part = new Part(this, number);
            using var answer = await SendAsync(new(HttpMethod.Put, PartOf(number)) { Content = part });
            _eTags[number] = answer.Headers.ETag!.Tag;
            await ShowAsync("uploaded", number);
        });
    }

    public async Task CopyAsync(int parts)
    {
        (await SendAsync(new(HttpMethod.Put, SourceKey) { Content = new Part(this, 0) })).Dispose();
        foreach (int number in Enumerable.Range(_uploaded + 1, parts))
        {
            using var answer = await SendAsync(
                new(HttpMethod.Put, PartOf(number)) { Headers = { { HeaderSigner.CopySource, SourceKey } } });
            _eTags[number] = await ValueAsync(answer, "ETag");
        }
    }

    public async Task CompleteAsync()
    {
        var parts = _eTags.OrderBy(part => part.Key).Select(
            part => new XElement("Part", new XElement("PartNumber", part.Key), new XElement("ETag", part.Value)));
        var document = new StringContent(new XElement("CompleteMultipartUpload", parts).ToString());
        using var answer = await SendAsync(new(HttpMethod.Post, $"{Key}?uploadId={_upload}") { Content = document });
        await ValueAsync(answer, "ETag");
    }

    /// <summary>Reads the whole object in one request.</summary>
    public async Task CompareAsync(int parts)
    {
        using var answer = await SendAsync(new(HttpMethod.Get, Key));
        await using var body = await answer.Content.ReadAsStreamAsync(token);
        byte[] piece = new byte[256 * 1024];
        for (int number = 1; number <= parts; number++)
        {
            await body.ReadExactlyAsync(piece.AsMemory(0, sizeof(int)), token);
            Require(BinaryPrimitives.ReadInt32LittleEndian(piece) == (number <= _uploaded ? number : 0), number);
            for (int at = sizeof(int), length; at < partBytes; at += length)
            {
                length = Math.Min(piece.Length, partBytes - at);
                await body.ReadExactlyAsync(piece.AsMemory(0, length), token);
                Require(piece.AsSpan(0, length).SequenceEqual(_content.AsSpan(at, length)), number);
            }

            await ShowAsync("read", number);
        }

        Require(await body.ReadAsync(piece, token) == 0, parts + 1);
    }

    public async Task ReadEndAsync()
    {
        using var answer = await SendAsync(new(HttpMethod.Get, Key) { Headers = { Range = new(null, 100) } });
        byte[] end = await answer.Content.ReadAsByteArrayAsync(token);
        Require(end.AsSpan().SequenceEqual(_content.AsSpan(^100)), _eTags.Count);
    }

    public void Dispose() => _http.Dispose();

    private static void Require(bool isRight, int part)
    {
        if (!isRight)
        {
            throw new InvalidDataException($"Part {part} has other bytes than were uploaded.");
        }
    }

    private static Task ShowAsync(string what, int part) =>
        part % 100 == 0 ? Console.Error.WriteLineAsync($"  {part} parts {what}") : Task.CompletedTask;

    private string PartOf(int number) => $"{Key}?partNumber={number}&uploadId={_upload}";

    private async Task<string> ValueAsync(HttpResponseMessage answer, string name)
    {
        string text = await answer.Content.ReadAsStringAsync(token);
        return XElement.Parse(text).Element(BucketClient.S3 + name)?.Value ?? throw new InvalidOperationException(text);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request)
    {
        using (request)
        {
            var uri = request.RequestUri = new Uri(target.Endpoint, request.RequestUri!.OriginalString);
            var now = TimeProvider.System.GetUtcNow();
            target.ToSigner().Sign(request, uri.AbsolutePath, uri.Query.TrimStart('?'), now);
            var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token);
            return answer.IsSuccessStatusCode ? answer : throw new InvalidOperationException(
                $"{request.Method} {uri}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(token)}");
        }
    }

    private sealed class Part(LargeObject of, int number) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context)
        {
            byte[] start = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(start, number);
            await stream.WriteAsync(start);
            await stream.WriteAsync(of._content.AsMemory(sizeof(int)));
        }

        protected override bool TryComputeLength(out long length)
        {
            length = of._content.Length;
            return true;
        }
    }
}
