using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Bench.S3;

/// <summary>
/// Presigned URLs for a day, with an unsigned payload. Paths need no escaping; queries are escaped and sorted.
/// </summary>
internal sealed class UrlSigner
{
    private readonly S3Target _target;
    private readonly string _time;
    private readonly string _scope;
    private readonly byte[] _key;

    public UrlSigner(S3Target target, DateTimeOffset now)
    {
        _target = target;
        _time = now.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        _scope = $"{_time[..8]}/{target.Region}/s3/aws4_request";
        byte[] secret = Encoding.UTF8.GetBytes("AWS4" + target.SecretKey);
        _key = Hmac(Hmac(Hmac(Hmac(secret, _time[..8]), target.Region), "s3"), "aws4_request");
    }

    /// <summary>Path and query of a request's URL.</summary>
    /// <param name="query">Parameters whose names begin with lower-case letters.</param>
    public string Sign(string method, string path, string query)
    {
        string all = $"X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential={_target.AccessKey}%2F"
            + $"{_scope.Replace("/", "%2F", StringComparison.Ordinal)}&X-Amz-Date={_time}&X-Amz-Expires=86400"
            + $"&X-Amz-SignedHeaders=host{(query.Length == 0 ? "" : "&")}{query}";
        string canonical = $"{method}\n{path}\n{all}\nhost:{_target.Endpoint.Authority}\n\nhost\nUNSIGNED-PAYLOAD";
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(canonical)));
        string signature = Convert.ToHexStringLower(Hmac(_key, $"AWS4-HMAC-SHA256\n{_time}\n{_scope}\n{hash}"));
        return $"{path}?{all}&X-Amz-Signature={signature}";
    }

    private static byte[] Hmac(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));
}
