using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Payload;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Operations;

/// <summary>The headers of a write that every read returns.</summary>
/// <param name="Headers">Content-Type and related headers, verbatim.</param>
/// <param name="UserMetadata">x-amz-meta-*, without the prefix, names in lower case.</param>
internal sealed record ObjectMetadata(
    IReadOnlyList<KeyValuePair<string, string>> Headers, IReadOnlyList<KeyValuePair<string, string>> UserMetadata)
{
    public const string UserPrefix = "x-amz-meta-";
    public const string DefaultContentType = "binary/octet-stream";

    private const string ContentEncoding = "Content-Encoding";

    private static readonly string[] SystemHeaders =
        ["Content-Type", "Cache-Control", "Content-Disposition", ContentEncoding, "Content-Language", "Expires"];

    public static ObjectMetadata Read(OperationCall call, int userMetadataBytesMax) =>
        new(StoredClass.Apply(call, WebsiteRedirect.Add(call, ReadSystem(call))), ReadUser(call, userMetadataBytesMax));

    /// <summary>Reads another store's response. The size limits of a request do not apply.</summary>
    /// <param name="headers">By names of any case.</param>
    public static ObjectMetadata Adopt(IReadOnlyDictionary<string, string> headers)
    {
        var system = SystemHeaders.Append(WebsiteRedirect.HeaderName)
            .Select(name => KeyValuePair.Create(name, Checked(name, headers.GetValueOrDefault(name, ""))))
            .Select(pair => pair is ("Content-Type", "") ? new(pair.Key, DefaultContentType) : pair)
            .Where(pair => pair.Value.Length > 0);
        var user = headers.Where(pair => pair.Key.StartsWith(UserPrefix, StringComparison.OrdinalIgnoreCase))
            .Select(pair => KeyValuePair.Create(
                CheckedName(pair.Key[UserPrefix.Length..]).ToLowerInvariant(),
                EncodedWords.Decode(Checked(pair.Key, pair.Value))));
        return new(
            [.. system, .. StoredClass.Adopt(headers.GetValueOrDefault(StorageClasses.HeaderName))],
            [.. user.OrderBy(pair => pair.Key, StringComparer.Ordinal)]);
    }

    private static List<KeyValuePair<string, string>> ReadSystem(OperationCall call)
    {
        var headers = new List<KeyValuePair<string, string>>(capacity: 1);
        foreach (var name in SystemHeaders)
        {
            var value = call.Header(name);
            if (name == ContentEncoding
                && call.Authentication.PayloadKind is not (PayloadKind.SignedHash or PayloadKind.Unsigned))
            {
                // aws-chunked is only transfer framing; a browser could not decode it.
                value = ContentEncodings.StripAwsChunked(value);
            }

            if (!string.IsNullOrEmpty(value))
            {
                headers.Add(new(name, Checked(name, value)));
            }
        }

        if (headers.Count == 0 || headers[0].Key != SystemHeaders[0])
        {
            headers.Insert(0, new(SystemHeaders[0], DefaultContentType));
        }

        return headers;
    }

    private static KeyValuePair<string, string>[] ReadUser(OperationCall call, int bytesMax)
    {
        SortedDictionary<string, string>? metadata = null;
        foreach (var field in call.Request.Headers.AsSpan())
        {
            if (field.Key.StartsWith(UserPrefix, StringComparison.OrdinalIgnoreCase))
            {
                var name = CheckedName(field.Key[UserPrefix.Length..]).ToLowerInvariant();
                var value = EncodedWords.Decode(Checked(field.Key, field.Value));
                metadata ??= new(StringComparer.Ordinal);
                metadata[name] = metadata.TryGetValue(name, out var before) ? $"{before},{value}" : value;
            }
        }

        if (metadata is null)
        {
            return [];
        }

        var bytes = metadata.Sum(item => Encoding.UTF8.GetByteCount(item.Key) + Encoding.UTF8.GetByteCount(item.Value));
        if (bytes > bytesMax)
        {
            throw new S3Exception(S3Errors.MetadataTooLarge)
            {
                Extras = [new("Size", bytes.ToString()), new("MaxSizeAllowed", bytesMax.ToString())],
            };
        }

        return [.. metadata];
    }

    // An invalid header name would make every read of the object fail.
    private static string CheckedName(string name) => HeaderNames.IsToken(name)
        ? name
        : throw new S3Exception(S3Errors.InvalidArgument, "The name of a metadata header must be a token")
        {
            Extras = [new("ArgumentName", UserPrefix + name)],
        };

    // Rejects values that a response header cannot carry.
    private static string Checked(string name, string value) => HeaderValues.IsSendable(value)
        ? value
        : throw new S3Exception(S3Errors.InvalidArgument, "Header values must not contain control characters")
        {
            Extras = [new("ArgumentName", name)],
        };
}
