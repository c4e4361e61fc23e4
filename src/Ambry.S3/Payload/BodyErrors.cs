using System.Globalization;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;

namespace Ambry.S3.Payload;

/// <summary>Request body errors, with the messages that clients expect.</summary>
internal static class BodyErrors
{
    public static S3Exception MissingLength() => new(S3Errors.MissingContentLength);

    public static S3Exception TransferEncoding() =>
        new(S3Errors.NotImplemented, "A header you provided implies functionality that is not implemented")
        {
            Extras = [new("Header", "Transfer-Encoding")],
        };

    public static S3Exception MalformedLength(string name, string value) =>
        new(S3Errors.InvalidArgument, $"{name} is not a length in bytes.")
        {
            Extras = [new("ArgumentName", name), new("ArgumentValue", value)],
        };

    public static S3Exception TooMuch(BodyRules rules, long proposed) => rules.IsDocument
        ? new S3Exception(S3Errors.MaxMessageLengthExceeded)
        {
            Extras = [new("MaxMessageLengthBytes", Text(rules.LengthMaxBytes))],
        }
        : new S3Exception(S3Errors.EntityTooLarge)
        {
            Extras = [new("ProposedSize", Text(proposed)), new("MaxSizeAllowed", Text(rules.LengthMaxBytes))],
        };

    public static S3Exception TooLittle(BodyRules rules, long proposed) => new(S3Errors.EntityTooSmall)
    {
        Extras = [new("ProposedSize", Text(proposed)), new("MinSizeAllowed", Text(rules.LengthMinBytes))],
    };

    public static S3Exception TooShortOrLong(long expected, Int128 provided) => new(S3Errors.IncompleteBody)
    {
        Extras = [new("NumberBytesExpected", Text(expected)), new("NumberBytesProvided", Text(provided))],
    };

    public static S3Exception BrokenFraming() =>
        new(S3Errors.IncompleteBody, "The request body terminated unexpectedly");

    public static S3Exception MalformedTrailer() => new(S3Errors.MalformedTrailerError);

    public static S3Exception UnsupportedTrailer() =>
        new(S3Errors.InvalidRequest, "The value specified in the x-amz-trailer header is not supported");

    public static S3Exception ChunkSignature(string accessKey, string stringToSign, string provided) =>
        new(S3Errors.SignatureDoesNotMatch)
        {
            Extras =
            [
                new("AWSAccessKeyId", accessKey),
                new("StringToSign", stringToSign),
                new("SignatureProvided", provided),
            ],
        };

    public static S3Exception MalformedMd5(string value) => new(S3Errors.InvalidDigest)
    {
        Extras = [new("Content-MD5", value)],
    };

    public static S3Exception Md5Mismatch(string expected, string calculated) =>
        new(S3Errors.BadDigest, "The Content-MD5 you specified did not match what we received.")
        {
            Extras = [new("ExpectedDigest", expected), new("CalculatedDigest", calculated)],
        };

    public static S3Exception Sha256Mismatch(string client, string computed) => new(S3Errors.XAmzContentSHA256Mismatch)
    {
        Extras = [new("ClientComputedContentSHA256", client), new("S3ComputedContentSHA256", computed)],
    };

    public static S3Exception MalformedChecksum(ChecksumAlgorithm algorithm, bool isTrailing) => new(
        S3Errors.InvalidRequest,
        $"Value for {ChecksumAlgorithms.HeaderName(algorithm)} {(isTrailing ? "trailing " : "")}header is invalid.");

    public static S3Exception ChecksumMismatch(ChecksumAlgorithm algorithm) => new(
        S3Errors.BadDigest,
        $"The {ChecksumAlgorithms.Name(algorithm)} you specified did not match the calculated checksum.");

    public static S3Exception ManyChecksums() => new(
        S3Errors.InvalidRequest, "Expecting a single x-amz-checksum- header. Multiple checksum Types are not allowed.");

    public static S3Exception UnknownChecksumHeader() =>
        new(S3Errors.InvalidRequest, "The algorithm type you specified in x-amz-checksum- header is invalid.");

    public static S3Exception WrongSdkAlgorithm() =>
        new(S3Errors.InvalidRequest, "Value for x-amz-sdk-checksum-algorithm header is invalid.");

    public static S3Exception MissingChecksum() => new(
        S3Errors.InvalidRequest,
        "x-amz-sdk-checksum-algorithm specified, but no corresponding x-amz-checksum-* or x-amz-trailer headers "
            + "were found.");

    public static S3Exception UnknownAlgorithm() => new(
        S3Errors.InvalidRequest,
        "Checksum algorithm provided is unsupported. Please try again with any of the valid types: "
            + $"[{ChecksumAlgorithms.NameList}]");

    public static S3Exception MissingIntegrity() =>
        new(S3Errors.InvalidRequest, "Missing required header for this request: Content-MD5 OR x-amz-checksum-*");

    private static string Text(Int128 number) => number.ToString(CultureInfo.InvariantCulture);
}
