using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?ownershipControls: returns the default if they were never set.</summary>
internal sealed class GetBucketOwnershipControlsHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketOwnershipControls;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var document = await store.FindBucketSettingAsync(bucket, BucketSettingNames.Ownership, call.Aborted)
            ?? BucketDocuments.ToBytes(OwnershipControls.Default);
        await BucketDocuments.AnswerAsync(call, document, S3Errors.OwnershipControlsNotFoundError);
    }
}
