using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>DELETE ?policy: also succeeds if the bucket has none.</summary>
internal sealed class DeleteBucketPolicyHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteBucketPolicy;

    public Task HandleAsync(S3Call call) => BucketDocuments.KeepAsync(
        store, call, BucketSettingNames.Policy, document: null, StatusCodes.Status204NoContent);
}
