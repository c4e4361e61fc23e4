using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>DELETE ?ownershipControls. Stores an empty setting, because an absent one means the default.</summary>
internal sealed class DeleteBucketOwnershipControlsHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteBucketOwnershipControls;

    public async Task HandleAsync(S3Call call)
    {
        (await store.SetBucketSettingAsync(
            call.Bucket, BucketSettingNames.Ownership, ReadOnlyMemory<byte>.Empty, call.Aborted)).Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }
}
