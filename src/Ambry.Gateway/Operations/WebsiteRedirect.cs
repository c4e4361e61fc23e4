using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Operations;

/// <summary>
/// An object's redirect location: stored with its headers and returned by reads, for a CDN or proxy to act on. As at
/// AWS, a copy does not inherit it.
/// </summary>
internal static class WebsiteRedirect
{
    public const string HeaderName = "x-amz-website-redirect-location";

    private const int BytesMax = 2048;

    private static readonly string[] Prefixes = ["/", "http://", "https://"];

    /// <summary>Returns the headers with the requested location, if any.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Add(
        OperationCall call, IReadOnlyList<KeyValuePair<string, string>> headers) =>
        call.Header(HeaderName) is { } location ? [.. headers, new(HeaderName, Checked(location))] : headers;

    public static IReadOnlyList<KeyValuePair<string, string>> Replace(
        OperationCall call, IReadOnlyList<KeyValuePair<string, string>> headers) =>
        Add(call, [.. headers.Where(header => header.Key != HeaderName)]);

    private static string Checked(string location) =>
        Array.Exists(Prefixes, prefix => location.StartsWith(prefix, StringComparison.Ordinal))
        && Encoding.UTF8.GetByteCount(location) <= BytesMax && HeaderValues.IsSendable(location)
            ? location
            : throw new S3Exception(S3Errors.InvalidRedirectLocation);
}
