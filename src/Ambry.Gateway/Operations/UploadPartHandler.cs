using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?partNumber&amp;uploadId: one part from the body.</summary>
internal sealed class UploadPartHandler(IObjectStore store, ObjectEncryption encryption) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.UploadPart;

    public async Task HandleAsync(S3Call call)
    {
        var uploadId = UploadQuery.UploadId(call);
        var number = UploadQuery.ReadPartNumber(call);
        var upload = (await store.FindUploadAsync(call.Path, uploadId, call.Aborted)).Require(call);
        CheckAlgorithm(call, upload);
        var key = await encryption.ContinueAsync(call, upload.Fields);

        // Complete needs this checksum for every part, even if the client sends none or a different one.
        var kept = Checksums.OfParts(upload);
        await using var body = RequestBody.Open(
            call, BodyRules.Object with { DefaultAlgorithm = kept, ExtraAlgorithms = [kept] });
        var stored = await store.PutPartAsync(
            call.Path, uploadId, number, key.EncryptPart(RequestBody.ToContent(body)), call.Aborted);
        var part = stored.Require(call);
        call.Http.Response.Headers.ETag = $"\"{part.ETag}\"";
        if (upload.ChecksumAlgorithm is not null || body.Digest.ClientAlgorithm is not null)
        {
            // The client's checksum comes first.
            Checksums.Answer(call, part.Checksums[0], withType: false);
        }

        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }

    // An algorithm named at Create applies to every part. Otherwise a part may use any, as newer SDKs do by default.
    private static void CheckAlgorithm(S3Call call, UploadRecord upload)
    {
        if (upload.ChecksumAlgorithm is not { } expected)
        {
            return;
        }

        // A composite checksum needs a client value for each part; a full-object one is verified at Complete.
        var actual = Checksums.OfBody(call) is { } algorithm ? ChecksumAlgorithms.Name(algorithm) : null;
        if (actual != expected && (actual is not null || upload.ChecksumIsComposite))
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                $"Checksum Type mismatch occurred, expected checksum Type: {expected.ToLowerInvariant()}, "
                + $"actual checksum Type: {actual?.ToLowerInvariant() ?? "null"}");
        }
    }
}
