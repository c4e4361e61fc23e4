using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Operations;

/// <summary>Opens a request's body without reading it, so that 100-continue is sent only on the first read.</summary>
internal static class RequestBody
{
    /// <summary>Validates the body's headers and opens the body.</summary>
    public static S3BodyStream Open(OperationCall call, BodyRules rules) => Open(call, call.Input, rules);

    /// <summary>Validates the body's headers and wraps a stream that holds the body or its payload part.</summary>
    public static S3BodyStream Open(OperationCall call, Stream stream, BodyRules rules)
    {
        if (call is S3Call { Rates: { } rates, IsUpload: true })
        {
            stream = rates.Pace(stream, isUpload: true);
        }

        call.Body = S3BodyStream.Create(call.Request, call.Authentication, stream, rules);
        return call.Body;
    }

    /// <summary>Reads a bounded document whole; empty when there is none.</summary>
    public static async Task<ReadOnlyMemory<byte>> ReadDocumentAsync(OperationCall call, BodyRules rules, int bytesMax)
    {
        rules = rules with { LengthMaxBytes = bytesMax };
        if (call.Prefetched?.Document is { } document)
        {
            // Authorization has read and verified the body. Only the handler's rules for its headers remain.
            await S3BodyStream.Create(call.Request, call.Authentication, Stream.Null, rules).DisposeAsync();
            return document;
        }

        await using var body = Open(call, rules);
        ReadOnlyMemory<byte> bytes = await S3SmallBody.ReadAsync(body, bytesMax, call.Aborted);

        // MinIO takes white space before an XML declaration, as a script's multi-line string has it.
        var trimmed = bytes.TrimStart(" \t\r\n"u8);
        return call.Permissions.IsLenient && trimmed.Span.StartsWith("<?xml"u8) ? trimmed : bytes;
    }

    /// <summary>Checks that the bucket exists, then reads the document.</summary>
    public static async Task<ReadOnlyMemory<byte>> ReadSmallDocumentAsync(
        IObjectStore store, OperationCall call, GatewayOptions options)
    {
        (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        return await ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
    }

    /// <summary>Wraps a body as content for the store.</summary>
    public static ObjectContent ToContent(S3BodyStream body) =>
        new(body, body.AnnouncedLengthBytes, () => ToDigest(body.Digest));

    private static ContentDigest ToDigest(BodyDigest digest) =>
        new(digest.Md5Hex, digest.Checksums.Select(Checksums.ToStored).ToArray());
}
