using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>OPTIONS: a CORS preflight request.</summary>
internal sealed class CorsPreflightHandler : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.CorsPreflight;

    public Task HandleAsync(S3Call call)
    {
        Cors.CheckPreflight(call);
        return ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
