using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>S3 Control's DeletePublicAccessBlock: also succeeds if the account has none.</summary>
internal sealed class DeleteAccountPublicAccessBlockHandler(AccountBlocks accounts) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteAccountPublicAccessBlock;

    public async Task HandleAsync(S3Call call)
    {
        await accounts.WriteAsync(call.Owner, block: null, call.Aborted);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }
}
