using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.CrossOrigin;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?cors: replaces all CORS rules of the bucket.</summary>
internal sealed class PutBucketCorsHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutBucketCors;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(
            store, call, BucketDocuments.WithDigest, options.SmallDocumentBytesMax);
        var rules = CorsConfiguration.Parse(body);
        await BucketDocuments.KeepAsync(store, call, BucketSettingNames.Cors, rules, StatusCodes.Status200OK);
    }
}
