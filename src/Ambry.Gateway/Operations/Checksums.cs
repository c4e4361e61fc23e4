using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Operations;

/// <summary>Converts checksums between their stored and S3 representations.</summary>
internal static class Checksums
{
    public const string AlgorithmHeader = "x-amz-checksum-algorithm";
    public const string TypeHeader = "x-amz-checksum-type";

    private const string FullObject = "FULL_OBJECT";
    private const string Composite = "COMPOSITE";

    public static string TypeName(bool isComposite) => isComposite ? Composite : FullObject;

    public static string? TypeName(ObjectChecksum? checksum) =>
        checksum is null ? null : TypeName(checksum.IsComposite);

    public static XmlChecksum ToXml(ObjectChecksum checksum) => new(checksum.Algorithm, checksum.Value);

    public static ObjectChecksum ToStored(ChecksumValue value) =>
        new(ChecksumAlgorithms.Name(value.Algorithm), value.Base64);

    public static ChecksumAlgorithm Parse(string name) => ChecksumAlgorithms.TryParse(name, out var algorithm)
        ? algorithm
        : throw new S3Exception(
            S3Errors.InvalidRequest,
            "Checksum algorithm provided is unsupported. Please try again with any of the valid types: "
            + $"[{ChecksumAlgorithms.NameList}]");

    /// <summary>
    /// The algorithm computed for every part, so that Complete can derive the object's checksum: the one named at
    /// Create, or AWS's default.
    /// </summary>
    public static ChecksumAlgorithm OfParts(UploadRecord upload) =>
        upload.ChecksumAlgorithm is { } name ? Parse(name) : ChecksumAlgorithm.Crc64Nvme;

    /// <summary>Whether COMPOSITE is requested instead of FULL_OBJECT; null when the header is absent.</summary>
    public static bool? IsCompositeAskedFor(S3Call call) => call.Header(TypeHeader)?.ToUpperInvariant() switch
    {
        null => null,
        FullObject => false,
        Composite => true,
        _ => throw new S3Exception(S3Errors.InvalidRequest, $"Value for {TypeHeader} header is invalid."),
    };

    /// <summary>
    /// The body's checksum algorithm, from a value header, a declared trailer or a bare algorithm header.
    /// </summary>
    public static ChecksumAlgorithm? OfBody(S3Call call)
    {
        foreach (var field in call.Request.Headers.AsSpan())
        {
            if (ChecksumAlgorithms.TryParseHeader(field.Key, out var sent) && !string.IsNullOrWhiteSpace(field.Value))
            {
                return sent;
            }
        }

        if (ChecksumAlgorithms.TryParseHeader(call.Header("x-amz-trailer")?.Trim(' ', ','), out var trailing))
        {
            return trailing;
        }

        var request = call.Header("x-amz-sdk-checksum-algorithm") ?? call.Header(AlgorithmHeader);
        return request is null ? OfPresigned(call) : Parse(request.Trim());
    }

    // A presigned checksum covers an empty body and is not binding, but it shows the client's algorithm.
    private static ChecksumAlgorithm? OfPresigned(S3Call call)
    {
        if (call.Authentication.IsPresigned)
        {
            foreach (var parameter in call.Target.Query.AsSpan())
            {
                if (ChecksumAlgorithms.TryParseHeader(parameter.Name, out var algorithm))
                {
                    return algorithm;
                }
            }
        }

        return null;
    }

    /// <summary>Sets the response headers for the checksum and its type, if any.</summary>
    public static void Answer(S3Call call, ObjectChecksum checksum, bool withType = true)
    {
        var headers = call.Http.Response.Headers;
        headers[ChecksumAlgorithms.HeaderName(Parse(checksum.Algorithm))] = checksum.Value;
        if (withType)
        {
            headers[TypeHeader] = TypeName(checksum.IsComposite);
        }
    }
}
