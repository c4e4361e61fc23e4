using Ambry.S3.Auth;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;

namespace Ambry.S3.Requests;

/// <summary>
/// The headers as operations see them. Presigning clients move x-amz-* headers into the signed query. This class
/// restores them as headers, so that no operation has to check both places: an overlooked copy source would write an
/// empty object. Stateless.
/// </summary>
public static class EffectiveHeaders
{
    private const string AmzPrefix = "x-amz-";

    // The signature's own parameters. Their date and token may differ from the headers' without conflict.
    private static readonly HashSet<string> OfSignature = new(StringComparer.OrdinalIgnoreCase)
    {
        "x-amz-algorithm", "x-amz-credential", "x-amz-date", "x-amz-expires", "x-amz-security-token",
        "x-amz-signature", "x-amz-signedheaders",
    };

    // Signers of version 2 move these as well.
    private static readonly HashSet<string> OfOldSignature = new(StringComparer.OrdinalIgnoreCase)
    {
        "content-md5", "content-type",
    };

    /// <summary>
    /// Returns the request as operations see it; the signature covers the original. Checksum values stay in the query,
    /// because SDKs compute them over an empty body when they presign.
    /// </summary>
    /// <exception cref="S3Exception">InvalidArgument when a header and a parameter of the same name differ, or the name
    /// is not a valid header name.</exception>
    public static S3Request Apply(S3Request request, S3Query query)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(query);
        var (isPresigned, isOldSigned) = AuthParameters.KindOf(query);
        if (!isPresigned && !isOldSigned)
        {
            return request;
        }

        S3Headers? headers = null;
        foreach (var parameter in query.AsSpan())
        {
            if (parameter.PresignedIndex < 0 && IsMoved(parameter.Name, isOldSigned))
            {
                Add(headers ??= Copy(request.Headers), parameter.Name, parameter.Value);
            }
        }

        return headers is null ? request : request with { Headers = headers };
    }

    internal static bool IsAmz(string name) => name.StartsWith(AmzPrefix, StringComparison.OrdinalIgnoreCase);

    internal static S3Exception Contradiction(string name, string value) =>
        Invalid("A header and a query parameter of the same name differ.", name, value);

    private static bool IsMoved(string name, bool isOldSigned) => IsAmz(name)
        ? !OfSignature.Contains(name) && !ChecksumAlgorithms.IsValueHeader(name)
        : isOldSigned && OfOldSignature.Contains(name);

    private static S3Headers Copy(S3Headers headers)
    {
        var copy = new S3Headers(headers.Fields.Count + 1);
        foreach (var field in headers.Fields)
        {
            copy.Add(field.Key, field.Value);
        }

        return copy;
    }

    private static void Add(S3Headers headers, string name, string value)
    {
        if (!HeaderNames.IsToken(name))
        {
            throw Invalid("No header can have this name.", name, value);
        }

        if (headers[name] is not { } known)
        {
            headers.Add(name, value);
        }
        else if (known.Trim() != value.Trim())
        {
            throw Contradiction(name, value);
        }
    }

    private static S3Exception Invalid(string message, string name, string value) =>
        new(S3Errors.InvalidArgument, message)
        {
            Extras = [new("ArgumentName", name.ToLowerInvariant()), new("ArgumentValue", value)],
        };
}
