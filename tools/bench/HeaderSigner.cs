using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Bench;

/// <summary>Signature Version 4 for paths and queries that need no escaping. Thread safe.</summary>
internal sealed class HeaderSigner(string accessKey, string secretKey, string region, string host)
{
    public const string CopySource = "x-amz-copy-source";
    public const string PayloadHeader = "x-amz-content-sha256";

    private DailyKey? _key;

    /// <summary>Leaves the payload unsigned: the client must not be the bottleneck.</summary>
    /// <param name="query">Parameters sorted by name.</param>
    public void Sign(HttpRequestMessage request, string path, string query, DateTimeOffset now)
    {
        (string, string)[] headers = [(PayloadHeader, "UNSIGNED-PAYLOAD")];
        if (request.Headers.TryGetValues(CopySource, out var source))
        {
            headers = [.. headers, (CopySource, source.Single())];
            request.Headers.Remove(CopySource);
        }

        request.Headers.Host = host;
        foreach (var (name, value) in Sign(request.Method.Method, path, query, headers, now))
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }
    }

    /// <summary>Returns the headers together with the date and the signature.</summary>
    /// <param name="headers">Have lower-case names, and include <see cref="PayloadHeader"/>.</param>
    public (string Name, string Value)[] Sign(
        string method, string path, string query, (string Name, string Value)[] headers, DateTimeOffset now)
    {
        string time = now.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        (string Name, string Value)[] signed = [.. headers, ("host", host), ("x-amz-date", time)];
        Array.Sort(signed, (one, other) => string.CompareOrdinal(one.Name, other.Name));
        string names = string.Join(';', signed.Select(header => header.Name));
        string lines = string.Concat(signed.Select(header => $"{header.Name}:{header.Value}\n"));
        string payload = Array.Find(headers, header => header.Name == PayloadHeader).Value;
        string canonical = $"{method}\n{path}\n{query}\n{lines}\n{names}\n{payload}";
        string scope = $"{time[..8]}/{region}/s3/aws4_request";
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(canonical)));
        byte[] signature = Hmac(KeyOf(time[..8]), $"AWS4-HMAC-SHA256\n{time}\n{scope}\n{hash}");
        string authorization = $"AWS4-HMAC-SHA256 Credential={accessKey}/{scope}, SignedHeaders={names}, "
            + $"Signature={Convert.ToHexStringLower(signature)}";
        return [.. headers, ("x-amz-date", time), ("Authorization", authorization)];
    }

    private byte[] KeyOf(string date)
    {
        if (_key is { } known && known.Date == date)
        {
            return known.Bytes;
        }

        byte[] secret = Encoding.UTF8.GetBytes("AWS4" + secretKey);
        return (_key = new(date, Hmac(Hmac(Hmac(Hmac(secret, date), region), "s3"), "aws4_request"))).Bytes;
    }

    private static byte[] Hmac(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));

    private sealed record DailyKey(string Date, byte[] Bytes);
}
