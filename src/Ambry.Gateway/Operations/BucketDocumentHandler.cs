using Ambry.Gateway.Documents;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET, PUT or DELETE on the sub-resource of a bucket document.</summary>
internal sealed class BucketDocumentHandler(S3Operation operation, BucketDocument document, GatewayOptions options)
    : IOperationHandler
{
    private readonly BodyRules _rules =
        BodyRules.Document with { RequiresIntegrityHeader = document.NeedsDigest && !options.IsLenient };

    public S3OperationKind Kind => operation.Kind;

    public async Task HandleAsync(S3Call call)
    {
        if (operation.Method == HttpMethods.Get)
        {
            var text = await document.GetAsync(call);
            await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, text, document.ContentType);
            return;
        }

        var isPut = operation.Method == HttpMethods.Put;
        if (isPut)
        {
            await document.SetAsync(call, _rules, options);
        }
        else
        {
            await document.DeleteAsync(call);
        }

        // minio-go takes AWS's 204 for a failure.
        bool isOk = isPut ? !document.ConfirmsWithNoContent : Kind == S3OperationKind.DeleteBucketReplication
            && call.Header("User-Agent")?.Contains("minio-go/", StringComparison.Ordinal) == true;
        await ResponseDocuments.WriteEmptyAsync(call, isOk ? StatusCodes.Status200OK : StatusCodes.Status204NoContent);
    }
}
