using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>DELETE ?cors: the bucket falls back to the process's rules, if any.</summary>
internal sealed class DeleteBucketCorsHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteBucketCors;

    public Task HandleAsync(S3Call call) => BucketDocuments.KeepAsync(
        store, call, BucketSettingNames.Cors, document: null, StatusCodes.Status204NoContent);
}
