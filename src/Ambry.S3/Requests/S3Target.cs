using System.Buffers;
using System.Text;
using Ambry.S3.Errors;

namespace Ambry.S3.Requests;

/// <summary>
/// The service, bucket or object that a request addresses, parsed from the raw target and the Host header. The key is
/// decoded exactly once and never normalised: "//", ".", "..", "%2F", '+' and a trailing slash are all part of a key.
/// Immutable.
/// </summary>
public sealed class S3Target
{
    /// <summary>AWS's limit for a key, in bytes of UTF-8.</summary>
    public const int KeyLengthMaxBytes = 1024;

    /// <summary>Room for a key of 1,024 escaped bytes and for presigned queries with long session tokens.</summary>
    public const int TargetLengthMax = 32 * 1024;

    /// <summary>The oldest AWS buckets have names up to this length; stricter rules hold at creation only.</summary>
    private const int BucketLengthMax = 255;

    /// <summary>
    /// The characters of an authority without user info. The server compares a well-formed authority with the signed
    /// Host header. A character that ends the authority for the server, such as '#', would let a URL signed for one
    /// bucket address another.
    /// </summary>
    private static readonly SearchValues<char> AuthorityCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_:[]");

    private S3Target(string rawPath, string? bucket, ReadOnlyMemory<byte> key, S3Query query, bool isVirtualHost)
    {
        RawPath = rawPath;
        Bucket = bucket;
        Key = key;
        Query = query;
        IsVirtualHost = isVirtualHost;
    }

    /// <summary>The raw path that the signature covers, without authority and query.</summary>
    public string RawPath { get; }

    /// <summary>Null at the level of the service.</summary>
    public string? Bucket { get; }

    /// <summary>Valid UTF-8; empty at the levels of service and bucket.</summary>
    public ReadOnlyMemory<byte> Key { get; }

    /// <summary>The key as text.</summary>
    public string KeyText => Encoding.UTF8.GetString(Key.Span);

    public S3Query Query { get; }

    /// <summary>Whether the bucket came from the Host header.</summary>
    public bool IsVirtualHost { get; }

    public bool IsObject => !Key.IsEmpty;

    /// <summary>Reads the target of a request.</summary>
    /// <param name="request">The head as it came in.</param>
    /// <param name="domains">
    /// Host names of the service, without ports. A Host of "bucket.domain" names its bucket; every other Host means
    /// that the path does.
    /// </param>
    /// <exception cref="S3Exception">InvalidURI, InvalidBucketName or KeyTooLongError.</exception>
    public static S3Target Parse(S3Request request, IReadOnlyList<string> domains) =>
        Parse(request, domains, isWebsite: false);

    /// <summary>Reads a website's target: a host outside the domains is a bucket, and the query is ignored.</summary>
    /// <exception cref="S3Exception">InvalidURI, InvalidBucketName or KeyTooLongError.</exception>
    public static S3Target ParseWebsite(S3Request request, IReadOnlyList<string> domains) =>
        Parse(request, domains, isWebsite: true);

    private static S3Target Parse(S3Request request, IReadOnlyList<string> domains, bool isWebsite)
    {
        if (request.Target.Length > TargetLengthMax)
        {
            throw new S3Exception(S3Errors.InvalidURI);
        }

        var (target, host) = SplitAbsoluteForm(request);
        var question = target.IndexOf('?', StringComparison.Ordinal);
        var rawPath = question < 0 ? target : target[..question];
        if (rawPath.Length == 0 || rawPath[0] != '/' || rawPath.Contains('#', StringComparison.Ordinal))
        {
            throw new S3Exception(S3Errors.InvalidURI);
        }

        var query = question < 0 || isWebsite ? S3Query.Empty : S3Query.Parse(target.AsSpan(question + 1));
        var bucket = domains.Count == 0 ? null : VirtualHostBucket(host, domains);
        bucket ??= isWebsite ? HostName(host).ToString().ToLowerInvariant() : null;
        var isVirtualHost = bucket is not null;
        var rawKey = rawPath.AsSpan(1);
        if (bucket is null && rawKey.Length > 0)
        {
            bucket = TakeBucket(ref rawKey);
        }

        if (bucket is not null)
        {
            CheckBucket(bucket);
        }

        return new S3Target(rawPath, bucket, DecodeKey(rawKey), query, isVirtualHost);
    }

    /// <summary>Returns the target for an object in the same bucket whose key comes from a form.</summary>
    /// <param name="key">Valid UTF-8.</param>
    /// <exception cref="S3Exception">KeyTooLongError.</exception>
    public S3Target WithKey(byte[] key) => new(RawPath, Bucket, CheckKey(key), Query, IsVirtualHost);

    /// <summary>Returns the target of an S3 Control request, which names a bucket only by its ARN.</summary>
    /// <exception cref="S3Exception">InvalidBucketName.</exception>
    public S3Target ForControl(string? bucket)
    {
        if (bucket is not null)
        {
            CheckBucket(bucket);
        }

        return new(RawPath, bucket, key: default, Query, isVirtualHost: false);
    }

    internal S3Target WithQuery(S3Query query) => new(RawPath, Bucket, Key, query, IsVirtualHost);

    private static (string Target, string Host) SplitAbsoluteForm(S3Request request)
    {
        if (!AbsoluteForm.TrySplit(request.Target, out var authority, out var pathAndQuery))
        {
            return (request.Target, request.Host);
        }

        return authority.Length > 0 && !authority.AsSpan().ContainsAnyExcept(AuthorityCharacters)
            ? (pathAndQuery, authority)
            : throw new S3Exception(S3Errors.InvalidURI);
    }

    private static string TakeBucket(ref ReadOnlySpan<char> path)
    {
        var slash = path.IndexOf('/');
        var rawBucket = (slash < 0 ? path : path[..slash]).ToString();
        path = slash < 0 ? [] : path[(slash + 1)..];
        return PercentEncoding.Decode(rawBucket, plusIsSpace: false);
    }

    private static string? VirtualHostBucket(string host, IReadOnlyList<string> domains)
    {
        var name = HostName(host);
        var longest = 0;
        foreach (var domain in domains)
        {
            if (name.Equals(domain, StringComparison.OrdinalIgnoreCase))
            {
                return null;
            }

            // The longest match wins, so that both "s3.example.com" and "example.com" can be configured.
            if (domain.Length > longest && name.Length > domain.Length + 1
                && name[^(domain.Length + 1)] == '.' && name.EndsWith(domain, StringComparison.OrdinalIgnoreCase))
            {
                longest = domain.Length;
            }
        }

        return longest == 0 ? null : name[..^(longest + 1)].ToString().ToLowerInvariant();
    }

    private static ReadOnlySpan<char> HostName(string host)
    {
        var name = host.AsSpan();
        var colon = name.LastIndexOf(':');
        if (colon >= 0 && !name[colon..].Contains(']'))
        {
            name = name[..colon];
        }

        return name.EndsWith(".") ? name[..^1] : name;
    }

    /// <summary>
    /// Lenient, so that an impossible name returns NoSuchBucket; rejects characters that could escape the name.
    /// </summary>
    private static void CheckBucket(string bucket)
    {
        var legal = bucket.Length is > 0 and <= BucketLengthMax;
        foreach (var c in bucket)
        {
            legal &= char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_';
        }

        if (!legal || bucket is "." or "..")
        {
            throw new S3Exception(S3Errors.InvalidBucketName)
            {
                Extras = [new KeyValuePair<string, string>("BucketName", bucket)],
            };
        }
    }

    private static byte[] DecodeKey(ReadOnlySpan<char> rawKey) =>
        CheckKey(PercentEncoding.DecodeBytes(rawKey, plusIsSpace: false));

    private static byte[] CheckKey(byte[] key)
    {
        if (key.Length > KeyLengthMaxBytes)
        {
            throw new S3Exception(S3Errors.KeyTooLongError)
            {
                Extras =
                [
                    new KeyValuePair<string, string>("Size", key.Length.ToString()),
                    new KeyValuePair<string, string>("MaxSizeAllowed", KeyLengthMaxBytes.ToString()),
                ],
            };
        }

        return key;
    }
}
