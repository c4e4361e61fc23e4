using System.Net;
using System.Xml.Linq;

namespace Ambry.S3.Client;

/// <summary>
/// Sends signed requests to one S3 endpoint. It repeats a request only after a refusal of its region, its addressing or
/// its folding of white space. Any other refusal throws <see cref="S3ClientException"/>; a broken connection throws
/// what <see cref="HttpClient"/> throws. Thread safe.
/// </summary>
/// <param name="http">Belongs to the caller, which chooses its proxy, trust and timeouts.</param>
/// <param name="keys">Null for unsigned requests.</param>
public sealed class S3Client(HttpClient http, Uri endpoint, S3Keys? keys, TimeProvider time)
{
    /// <summary>Of Alibaba OSS, Tencent COS, Huawei OBS and Volcengine TOS.</summary>
    private static readonly string[] PathRefusals =
        ["SecondLevelDomainForbidden", "PathStyleDomainForbidden", "VirtualHostDomainRequired", "InvalidPathAccess"];

    private volatile string _region = "us-east-1";
    private volatile S3Addressing _addressing;

    public S3Addressing Addressing { get => _addressing; init => _addressing = value; }

    public Uri Endpoint => endpoint;

    public S3Keys? Keys => keys;

    /// <summary>The region that the server has last asked for.</summary>
    public string Region => _region;

    /// <summary>Returns a successful response before its body is read. The caller disposes it.</summary>
    public async Task<HttpResponseMessage> OpenAsync(ClientRequest request, CancellationToken token)
    {
        bool mayLearn = _addressing == S3Addressing.Auto && FindHostedBucket(request) is not null;
        try
        {
            return await OpenInRegionAsync(request, token);
        }
        catch (S3ClientException refusal) when (mayLearn && (int)refusal.Status is 400 or 403)
        {
            string code = await ExplainAsync(request, refusal, token);
            if (!PathRefusals.Contains(code))
            {
                throw;
            }

            _addressing = S3Addressing.Virtual;
            return await OpenInRegionAsync(request, token);
        }
    }

    /// <summary>Returns the body, of at most 16 MiB.</summary>
    public async Task<byte[]> SendAsync(ClientRequest request, CancellationToken token)
    {
        using HttpResponseMessage response = await OpenAsync(request, token);
        return await ResponseReader.ReadAsync(response, token);
    }

    public async Task<XElement> ReadDocumentAsync(ClientRequest request, CancellationToken token) =>
        ResponseReader.ToDocument(await SendAsync(request, token));

    /// <summary>Returns the code of a refusal. That of a HEAD has none, so a GET asks for it.</summary>
    private async Task<string> ExplainAsync(ClientRequest request, S3ClientException refusal, CancellationToken token)
    {
        if (request.Method != HttpMethod.Head)
        {
            return refusal.Code;
        }

        try
        {
            var probe = new ClientRequest(HttpMethod.Get, FindHostedBucket(request)!) { Query = [("location", "")] };
            using HttpResponseMessage response =
                await OpenAsync(endpoint, probe, request.Region ?? _region, value => value, token);
            return refusal.Code;
        }
        catch (S3ClientException explained)
        {
            return explained.Code;
        }
    }

    /// <summary>Returns the request's bucket if a host name can carry it. MinIO's admin API has no bucket.</summary>
    private string? FindHostedBucket(ClientRequest request) =>
        endpoint.HostNameType == UriHostNameType.Dns && request.Region != ""
        && request.Path.Split('/', 2)[0] is var bucket && Uri.CheckHostName($"{bucket}.s3") == UriHostNameType.Dns
        && bucket.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '-' or '.')
            ? bucket
            : null;

    private async Task<HttpResponseMessage> OpenInRegionAsync(ClientRequest request, CancellationToken token)
    {
        Uri server = endpoint;
        if (_addressing == S3Addressing.Virtual && FindHostedBucket(request) is { } bucket)
        {
            server = new Uri($"{endpoint.Scheme}://{bucket}.{endpoint.Authority}");
            request = request with { Path = request.Path.Split('/', 2) is [_, var key] ? key : "" };
        }

        string region = request.Region ?? _region;
        try
        {
            return await OpenFoldedAsync(server, request, region, token);
        }
        catch (S3ClientException refusal) when (
            request.Region is null && refusal.Region is { Length: > 0 } wanted && wanted != region
            && (int)refusal.Status is 301 or 400)
        {
            _region = wanted;
            return await OpenFoldedAsync(server, request, wanted, token);
        }
    }

    private async Task<HttpResponseMessage> OpenFoldedAsync(
        Uri server, ClientRequest request, string region, CancellationToken token)
    {
        using var foldings = HeaderFolding.For(request).GetEnumerator();
        foldings.MoveNext();
        while (true)
        {
            try
            {
                return await OpenAsync(server, request, region, foldings.Current, token);
            }
            catch (S3ClientException refusal) when (refusal.Status == HttpStatusCode.Forbidden)
            {
                // Not every server calls it SignatureDoesNotMatch.
                if (!foldings.MoveNext() || !(refusal.Code + refusal.Message).Contains(
                    "signature", StringComparison.OrdinalIgnoreCase))
                {
                    throw;
                }
            }
        }
    }

    private async Task<HttpResponseMessage> OpenAsync(
        Uri server, ClientRequest request, string region, Func<string, string> fold, CancellationToken token)
    {
        using HttpRequestMessage message = RequestSigner.Create(server, request, keys, region, time.GetUtcNow(), fold);
        HttpResponseMessage response = await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, token);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            S3ClientException refusal = ResponseReader.ToError(
                response.StatusCode,
                await ResponseReader.ReadAsync(response, token),
                response.Headers.TryGetValues("x-amz-bucket-region", out var named) ? named.First() : null);
            refusal.Headers = response.Headers;
            throw refusal;
        }
    }
}
