using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>DELETE ?lifecycle: removes the rules, which also stops a running pass.</summary>
internal sealed class DeleteBucketLifecycleHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteBucketLifecycle;

    public Task HandleAsync(S3Call call) => BucketDocuments.KeepAsync(
        store, call, BucketSettingNames.Lifecycle, document: null, StatusCodes.Status204NoContent);
}
