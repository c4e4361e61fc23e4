using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>DELETE ?encryption: removes the default. Existing objects stay encrypted.</summary>
internal sealed class DeleteBucketEncryptionHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteBucketEncryption;

    public Task HandleAsync(S3Call call) => BucketDocuments.KeepAsync(
        store, call, BucketSettingNames.Encryption, document: null, StatusCodes.Status204NoContent);
}
