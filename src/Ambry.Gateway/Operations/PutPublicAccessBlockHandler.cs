using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?publicAccessBlock: replaces all four switches of the bucket.</summary>
internal sealed class PutPublicAccessBlockHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutPublicAccessBlock;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(store, call, BodyRules.Document, options.SmallDocumentBytesMax);
        var value = BlockCodec.Write(PublicAccessBlockDocument.Parse(body));
        (await store.SetBucketSettingAsync(call.Bucket, BucketSettingNames.PublicAccessBlock, value, call.Aborted))
            .Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
