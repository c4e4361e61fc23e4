using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?ownershipControls: sets the ownership of objects written by other accounts.</summary>
internal sealed class PutBucketOwnershipControlsHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutBucketOwnershipControls;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(store, call, BodyRules.Document, options.SmallDocumentBytesMax);
        await BucketDocuments.KeepAsync(
            store, call, BucketSettingNames.Ownership, OwnershipControls.Parse(body), StatusCodes.Status200OK);
    }
}
