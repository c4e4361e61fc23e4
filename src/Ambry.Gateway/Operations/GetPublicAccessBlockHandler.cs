using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?publicAccessBlock: the bucket's own switches, without its account's.</summary>
internal sealed class GetPublicAccessBlockHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetPublicAccessBlock;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var stored = await store.FindBucketSettingAsync(bucket, BucketSettingNames.PublicAccessBlock, call.Aborted);
        var block = BlockCodec.Read(stored)
            ?? throw BucketDocuments.Absent(call, S3Errors.NoSuchPublicAccessBlockConfiguration);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new PublicAccessBlockDocument(block));
    }
}
