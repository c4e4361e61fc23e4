using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>S3 Control's PutPublicAccessBlock: applies to all buckets of the caller's account.</summary>
internal sealed class PutAccountPublicAccessBlockHandler(AccountBlocks accounts, GatewayOptions options)
    : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutAccountPublicAccessBlock;

    public async Task HandleAsync(S3Call call)
    {
        var body = await RequestBody.ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
        await accounts.WriteAsync(call.Owner, PublicAccessBlockDocument.Parse(body), call.Aborted);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
