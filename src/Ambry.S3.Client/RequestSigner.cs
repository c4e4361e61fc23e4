using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.S3.Client;

/// <summary>Builds HTTP requests with Signature Version 4 over the path, query, headers and body. Pure.</summary>
internal static class RequestSigner
{
    public const string Algorithm = "AWS4-HMAC-SHA256";

    /// <summary>Keys may have segments such as "..", which a URI would otherwise remove.</summary>
    private static readonly UriCreationOptions AsWritten =
        new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <param name="keys">Null leaves the request unsigned.</param>
    public static HttpRequestMessage Create(
        Uri endpoint, ClientRequest request, S3Keys? keys, string region, DateTimeOffset now, Func<string, string> fold)
    {
        (string path, string query) = Encode(request);
        var headers = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["host"] = endpoint.Authority };
        foreach ((string name, string value) in request.Headers)
        {
            headers[name] = value;
        }

        if (keys is not null)
        {
            headers["x-amz-content-sha256"] = request.Content is null ? Hash(request.Body.Span) : "UNSIGNED-PAYLOAD";
            headers["x-amz-date"] = DateOf(now);
            if (keys.SessionToken is { } token)
            {
                headers["x-amz-security-token"] = token;
            }

            string scope = ScopeOf(headers["x-amz-date"], region, request.Service);
            headers["authorization"] = Sign($"{request.Method}\n{path}\n{query}", headers, keys, scope, fold);
        }

        string url = $"{endpoint.Scheme}://{endpoint.Authority}{path}{(query.Length > 0 ? "?" : "")}{query}";
        var message = new HttpRequestMessage(request.Method, new Uri(url, AsWritten));
        if (request.Method == HttpMethod.Put || request.Method == HttpMethod.Post || !request.Body.IsEmpty)
        {
            message.Content = request.Content?.Invoke() ?? new ReadOnlyMemoryContent(request.Body);

            // A refusal in the middle of a long body would look like a broken connection.
            message.Headers.ExpectContinue = request.Content is null ? null : true;
        }

        foreach ((string name, string value) in headers.Select(one => (one.Key, one.Value))
            .Concat(request.UnsignedHeaders))
        {
            if (!message.Headers.TryAddWithoutValidation(name, value))
            {
                message.Content!.Headers.TryAddWithoutValidation(name, value);
            }
        }

        return message;
    }

    public static (string Path, string Query) Encode(ClientRequest request) => (
        "/" + string.Join('/', request.Path.Split('/').Select(Uri.EscapeDataString)),
        string.Join('&', request.Query.Where(one => one.Value is not null)
            .Select(one => (Name: Uri.EscapeDataString(one.Name), Value: Uri.EscapeDataString(one.Value!)))
            .OrderBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.Value, StringComparer.Ordinal)
            .Select(one => $"{one.Name}={one.Value}")));

    public static string DateOf(DateTimeOffset now) =>
        now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);

    public static string ScopeOf(string date, string region, string service) =>
        $"{date[..8]}/{region}/{service}/aws4_request";

    public static string SignRequest(string canonical, S3Keys keys, string date, string scope) =>
        SignText($"{Algorithm}\n{date}\n{scope}\n{Hash(Encoding.UTF8.GetBytes(canonical))}", keys, scope);

    public static string SignText(string text, S3Keys keys, string scope) =>
        Convert.ToHexStringLower(scope.Split('/').Append(text).Aggregate(
            Encoding.UTF8.GetBytes($"AWS4{keys.SecretKey}"),
            (key, part) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(part))));

    private static string Sign(
        string target, SortedDictionary<string, string> headers, S3Keys keys, string scope, Func<string, string> fold)
    {
        string names = string.Join(';', headers.Keys);
        string lines = string.Concat(headers.Select(header => $"{header.Key}:{fold(header.Value)}\n"));
        string canonical = $"{target}\n{lines}\n{names}\n{headers["x-amz-content-sha256"]}";
        return $"{Algorithm} Credential={keys.AccessKey}/{scope}, SignedHeaders={names}, "
            + $"Signature={SignRequest(canonical, keys, headers["x-amz-date"], scope)}";
    }

    private static string Hash(ReadOnlySpan<byte> data) => Convert.ToHexStringLower(SHA256.HashData(data));
}
