using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>DELETE ?publicAccessBlock: also succeeds if the bucket has none.</summary>
internal sealed class DeletePublicAccessBlockHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeletePublicAccessBlock;

    public Task HandleAsync(S3Call call) => BucketDocuments.KeepAsync(
        store, call, BucketSettingNames.PublicAccessBlock, document: null, StatusCodes.Status204NoContent);
}
