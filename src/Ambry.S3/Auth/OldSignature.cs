using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// Signature Version 2, in the Authorization header or in a URL (AWSAccessKeyId, Expires, Signature). boto3 and `aws s3
/// presign` of CLI version 1 create such URLs by default. The rules are in the S3 guide's section on signing REST
/// requests with version 2.
/// </summary>
internal static class OldSignature
{
    public const string AccessKeyName = "AWSAccessKeyId";
    public const string SignatureName = "Signature";
    public const string ExpiresName = "Expires";

    private const string HeaderType = "AWS ";

    // The signed parameters according to the guide and boto3. Operation selectors are signed as well.
    private static readonly HashSet<string> SignedParameters = new(StringComparer.Ordinal)
    {
        "accelerate", "acl", "analytics", "cors", "defaultObjectAcl", "delete", "inventory", "lifecycle",
        "location", "logging", "metrics", "notification", "object-lock", "partNumber", "policy", "replication",
        "requestPayment", "restore", "response-cache-control", "response-content-disposition",
        "response-content-encoding", "response-content-language", "response-content-type", "response-expires",
        "select", "select-type", "storageClass", "tagging", "torrent", "uploadId", "uploads", "versionId",
        "versioning", "versions", "website",
    };

    public static bool IsHeader(string authorization) =>
        authorization.AsSpan().TrimStart().StartsWith(HeaderType, StringComparison.Ordinal);

    /// <param name="authorization">"AWS key:signature".</param>
    /// <exception cref="S3Exception">InvalidArgument.</exception>
    public static (string AccessKey, string Signature) ReadHeader(string authorization)
    {
        string proof = authorization.TrimStart()[HeaderType.Length..];
        int colon = proof.LastIndexOf(':');
        return colon > 0
            ? (proof[..colon].Trim(), proof[(colon + 1)..].Trim())
            : throw AuthErrors.MalformedOld(authorization);
    }

    /// <summary>Reads the expiry time of the URL.</summary>
    /// <exception cref="S3Exception">A parameter is missing or malformed.</exception>
    public static DateTimeOffset ReadExpiry(AuthParameters parameters)
    {
        string? text = parameters[ExpiresName];
        if (parameters.RepeatedName is not null || string.IsNullOrEmpty(text))
        {
            throw new S3Exception(
                S3Errors.AccessDenied,
                "Query-string authentication requires the Signature, Expires and AWSAccessKeyId parameters");
        }

        // Dates cannot exceed the year 9999.
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
            && seconds <= 253_402_300_799
            ? DateTimeOffset.FromUnixTimeSeconds(seconds)
            : throw new S3Exception(S3Errors.AccessDenied, $"Invalid date (should be seconds since epoch): {text}");
    }

    /// <param name="time">The expiry from <see cref="ReadExpiry"/>, or the date of a header signature. Neither the
    /// Expires caching header nor a parameter in different case may replace it: an expired URL would stay
    /// valid.</param>
    /// <param name="virtualHostBucket">The bucket that the Host header names; null in path style.</param>
    /// <param name="closesBucket">Whether the path gets a trailing slash; see <see cref="IsBareBucket"/>.</param>
    /// <param name="dropsEquals">Whether "?acl=" is signed as "?acl", which means the same. minio-go does so.</param>
    /// <exception cref="S3Exception">A signed value contains a line break, which could forge a field, or another
    /// signed parameter, or a header contradicts a parameter.</exception>
    public static string StringToSign(
        S3Request request, string time, string? virtualHostBucket, bool closesBucket = false, bool dropsEquals = false)
    {
        string target = request.PathAndQuery;
        int question = target.IndexOf('?', StringComparison.Ordinal);
        int pathLength = question < 0 ? target.Length : question;
        var query = Parse(target[Math.Min(pathLength + 1, target.Length)..]);

        // Query parameters replace headers only in presigned URLs.
        bool isPresigned = request.Headers["Authorization"] is null;
        var fields = Fields(request, isPresigned ? query : []);
        string type = fields.GetValueOrDefault("content-type", "");
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{request.Method}\n{fields.GetValueOrDefault("content-md5", "")}\n");
        text.Append(CultureInfo.InvariantCulture, $"{type}\n{time}\n");
        foreach (var (name, value) in fields.Where(field => EffectiveHeaders.IsAmz(field.Key)))
        {
            text.Append(CultureInfo.InvariantCulture, $"{name}:{value}\n");
        }

        text.Append(virtualHostBucket is null ? "" : $"/{virtualHostBucket}").Append(target, 0, pathLength);
        text.Append(closesBucket ? "/" : "");
        char separator = '?';
        bool hasSelector = query.Exists(p => S3OperationTable.IsSelector(p.Name));
        var signed = query.Where(p => IsSigned(p.Name, hasSelector) || p is (SubResources.Undo, null or ""))
            .OrderBy(p => p.Name, StringComparer.Ordinal);
        foreach (var (name, value) in signed)
        {
            CheckUnambiguous(name, value ?? "", hasSelector);
            bool isBare = value is null || (dropsEquals && value.Length == 0);
            text.Append(separator).Append(name).Append(isBare ? "" : $"={Plain(value!)}");
            separator = '&';
        }

        return text.ToString();
    }

    /// <summary>
    /// Whether a path-style path ends at the bucket name. Clients sign either "/bucket" or, like boto3, "/bucket/".
    /// Both name the same resource, and AWS accepts both.
    /// </summary>
    public static bool IsBareBucket(S3Request request)
    {
        var path = request.PathAndQuery.AsSpan();
        int question = path.IndexOf('?');
        if (question >= 0)
        {
            path = path[..question];
        }

        return path.Length > 1 && path.LastIndexOf('/') == 0;
    }

    public static string Sign(S3Credential credential, string stringToSign) =>
        Convert.ToBase64String(HMACSHA1.HashData(credential.Secret, Encoding.UTF8.GetBytes(stringToSign)));

    /// <summary>
    /// Uses the operation table instead of version 2's frozen list, so that a URL for an object or a bucket cannot be
    /// turned into one for a newer sub-resource.
    /// </summary>
    private static bool IsSigned(string parameter, bool hasSelector) =>
        SignedParameters.Contains(parameter)
        || S3OperationTable.IsSelector(parameter)
        || (hasSelector && S3OperationTable.IsIdentifier(parameter));

    /// <summary>
    /// The string to sign holds decoded values, so "a=1&amp;b=2" may be two parameters or one. Read as one, it would
    /// remove a signed parameter, such as the version id. The parameters are sorted, so an earlier name is harmless.
    /// </summary>
    private static void CheckUnambiguous(string name, string value, bool hasSelector)
    {
        foreach (string inner in value.Split('&').Skip(1).Select(piece => piece.Split('=', 2)[0]))
        {
            if (IsSigned(inner, hasSelector) && string.CompareOrdinal(inner, name) >= 0)
            {
                throw new S3Exception(
                    S3Errors.InvalidArgument,
                    $"Signature Version 2 cannot sign a value that contains &{inner}. Use Signature Version 4.")
                {
                    Extras = [new("ArgumentName", name), new("ArgumentValue", value)],
                };
            }
        }
    }

    /// <summary>The signed fields by lower-case name, from headers or the equivalent query parameters.</summary>
    private static SortedDictionary<string, string> Fields(
        S3Request request, List<(string Name, string? Value)> query)
    {
        var fields = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var field in request.Headers.Fields.Where(field => IsField(field.Key)))
        {
            string name = field.Key.ToLowerInvariant();
            string value = field.Value.Any(c => char.IsControl(c) && c != '\t')
                ? throw AuthErrors.ControlCharacter(name, field.Value)
                : field.Value.Trim(' ');
            fields[name] = fields.TryGetValue(name, out string? before) ? $"{before},{value}" : value;
        }

        foreach (var parameter in query.Where(parameter => IsField(parameter.Name)))
        {
            // A colon in a name would shift the boundary between name and value.
            string name = HeaderNames.IsToken(parameter.Name)
                ? parameter.Name.ToLowerInvariant()
                : throw new S3Exception(S3Errors.InvalidURI);
            string value = Plain(parameter.Value ?? "").Trim(' ');
            if (!fields.TryAdd(name, value) && fields[name] != value)
            {
                throw EffectiveHeaders.Contradiction(name, value);
            }
        }

        return fields;
    }

    private static bool IsField(string name) => EffectiveHeaders.IsAmz(name)
        || name.Equals("content-md5", StringComparison.OrdinalIgnoreCase)
        || name.Equals("content-type", StringComparison.OrdinalIgnoreCase);

    private static string Plain(string value) =>
        value.Any(char.IsControl) ? throw new S3Exception(S3Errors.InvalidURI) : value;

    // Decodes as the operations do, so that the signed request and the executed request are the same.
    private static List<(string Name, string? Value)> Parse(string query)
    {
        var pairs = new List<(string, string?)>();
        foreach (string piece in query.Split('&'))
        {
            int equals = piece.IndexOf('=', StringComparison.Ordinal);
            string name = PercentEncoding.Decode(equals < 0 ? piece : piece[..equals], plusIsSpace: true);
            pairs.Add((name, equals < 0 ? null : PercentEncoding.Decode(piece[(equals + 1)..], plusIsSpace: true)));
        }

        return pairs;
    }
}
