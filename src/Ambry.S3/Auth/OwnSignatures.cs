using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.S3.Auth;

/// <summary>A path-style request before it is signed. The path and the query are not encoded. Immutable.</summary>
/// <param name="Path">Without the first slash, such as "bucket/a key".</param>
public sealed record UnsignedRequest(string Method, string Host, string Path)
{
    public IReadOnlyList<KeyValuePair<string, string>> Query { get; init; } = [];

    public string Service { get; init; } = CredentialScope.S3Service;

    public string PayloadHash { get; init; } = "UNSIGNED-PAYLOAD";

    /// <summary>The encoded path and query, in canonical form.</summary>
    public string Target => Query.Count == 0 ? EncodedPath : $"{EncodedPath}?{EncodedQuery}";

    internal string EncodedPath => "/" + string.Join('/', Path.Split('/').Select(Uri.EscapeDataString));

    internal string EncodedQuery => string.Join('&', Query
        .Select(pair => (Name: Uri.EscapeDataString(pair.Key), Value: Uri.EscapeDataString(pair.Value)))
        .OrderBy(pair => pair.Name, StringComparer.Ordinal).ThenBy(pair => pair.Value, StringComparer.Ordinal)
        .Select(pair => $"{pair.Name}={pair.Value}"));
}

/// <summary>
/// Signs with Signature Version 4 on behalf of a key that this server has authenticated by other means. The secret
/// stays in this assembly. Immutable.
/// </summary>
public sealed class OwnSignatures(S3Credential credential, string region, DateTimeOffset now)
{
    private const string Algorithm = "AWS4-HMAC-SHA256";

    private readonly string _time = now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Returns the headers to send: the given ones, Host, and those of the signature.</summary>
    public IReadOnlyDictionary<string, string> SignHeaders(
        UnsignedRequest request, IEnumerable<KeyValuePair<string, string>> given)
    {
        var headers = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in given)
        {
            headers[name.ToLowerInvariant()] = value;
        }

        (headers["host"], headers["x-amz-date"]) = (request.Host, _time);
        headers["x-amz-content-sha256"] = request.PayloadHash;
        if (credential.SessionToken is { } token)
        {
            headers["x-amz-security-token"] = token;
        }

        headers["authorization"] = $"{Algorithm} Credential={credential.AccessKey}/{ScopeOf(request)}, "
            + $"SignedHeaders={string.Join(';', headers.Keys)}, Signature={Sign(request, headers)}";
        return headers;
    }

    /// <summary>Returns the path and query of a presigned URL.</summary>
    public string Presign(UnsignedRequest request, int lifeSeconds)
    {
        List<KeyValuePair<string, string>> query =
        [
            .. request.Query,
            new("X-Amz-Algorithm", Algorithm),
            new("X-Amz-Credential", $"{credential.AccessKey}/{ScopeOf(request)}"),
            new("X-Amz-Date", _time),
            new("X-Amz-Expires", lifeSeconds.ToString(CultureInfo.InvariantCulture)),
            new("X-Amz-SignedHeaders", "host"),
        ];
        if (credential.SessionToken is { } token)
        {
            query.Add(new("X-Amz-Security-Token", token));
        }

        var whole = request with { Query = query };
        return $"{whole.Target}&X-Amz-Signature={Sign(whole, new() { ["host"] = request.Host })}";
    }

    private string ScopeOf(UnsignedRequest request) => $"{_time[..8]}/{region}/{request.Service}/aws4_request";

    private string Sign(UnsignedRequest request, SortedDictionary<string, string> headers)
    {
        var lines = headers.Select(pair =>
            $"{pair.Key}:{string.Join(' ', pair.Value.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))}\n");
        var canonical = $"{request.Method}\n{request.EncodedPath}\n{request.EncodedQuery}\n{string.Concat(lines)}\n"
            + $"{string.Join(';', headers.Keys)}\n{request.PayloadHash}";
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonical)));
        var key = SigningKeys.Derive(credential.Secret, _time[..8], region, request.Service);
        return SigningKeys.Sign(key, $"{Algorithm}\n{_time}\n{ScopeOf(request)}\n{hash}");
    }
}
