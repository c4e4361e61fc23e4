using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>S3 Control's GetPublicAccessBlock.</summary>
internal sealed class GetAccountPublicAccessBlockHandler(AccountBlocks accounts) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetAccountPublicAccessBlock;

    public async Task HandleAsync(S3Call call)
    {
        var block = await accounts.ReadAsync(call.Owner, call.Aborted)
            ?? throw new S3Exception(S3Errors.NoSuchPublicAccessBlockConfiguration);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new PublicAccessBlockDocument(block));
    }
}
