using Ambry.Gateway.Encryption;
using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>POST ?uploads: starts an upload and sets the future object's metadata and checksum kind.</summary>
internal sealed class CreateMultipartUploadHandler(
    IObjectStore store, GatewayOptions options, TimeProvider time, ObjectEncryption encryption)
    : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.CreateMultipartUpload;

    public async Task HandleAsync(S3Call call)
    {
        var metadata = ObjectMetadata.Read(call, options.UserMetadataBytesMax);
        var tags = ObjectTags.Read(call);
        var (algorithm, isComposite) = ReadChecksum(call);
        if (WriteConditions.Parse(call.Request.Headers) is { IsEmpty: false } conditions)
        {
            await LookAhead.CheckAsync(store, call, conditions);
        }

        var name = algorithm is { } known ? ChecksumAlgorithms.Name(known) : null;
        var initiator = call.Caller.IsOfAccount ? call.Owner : call.BucketOwner;
        var request = new CreateUploadRequest(initiator, metadata.Headers, metadata.UserMetadata, name, isComposite)
        {
            Tags = tags,
            Fields = MinioReplicas.Claims(call)
                ? MinioReplicas.FieldsOf(call)
                : ObjectAcls.FieldsOf(call).WithLock(call, time),
        };
        request = request with { Fields = (await encryption.CreateKeyAsync(call)).AddTo(request.Fields) };
        var upload = (await store.CreateUploadAsync(call.Path, request, call.Aborted)).Require(call);
        if (name is not null)
        {
            call.Http.Response.Headers[Checksums.AlgorithmHeader] = name;
            call.Http.Response.Headers[Checksums.TypeHeader] = Checksums.TypeName(isComposite);
        }

        LifecycleHeaders.Apply(call, upload);
        await ResponseDocuments.WriteAsync(
            call,
            StatusCodes.Status200OK,
            new InitiateMultipartUploadDocument(call.BucketName, call.Target.Key, UploadIds.Format(upload.Id)));
    }

    private static (ChecksumAlgorithm? Algorithm, bool IsComposite) ReadChecksum(S3Call call)
    {
        var asked = Checksums.IsCompositeAskedFor(call);
        if (call.Header(Checksums.AlgorithmHeader) is not { } text)
        {
            return asked is null
                ? (null, false)
                : throw new S3Exception(
                    S3Errors.InvalidRequest,
                    $"The {Checksums.TypeHeader} header can only be used with the {Checksums.AlgorithmHeader} header.");
        }

        var algorithm = Checksums.Parse(text.Trim());

        var isComposite = asked ?? ChecksumAlgorithms.CanBeComposite(algorithm);
        var isPossible = isComposite
            ? ChecksumAlgorithms.CanBeComposite(algorithm)
            : ChecksumAlgorithms.CanCombine(algorithm);
        return isPossible
            ? (algorithm, isComposite)
            : throw new S3Exception(
                S3Errors.InvalidRequest,
                $"The {Checksums.TypeName(isComposite)} checksum type cannot be used with the "
                + $"{ChecksumAlgorithms.Name(algorithm).ToLowerInvariant()} checksum algorithm.");
    }
}
