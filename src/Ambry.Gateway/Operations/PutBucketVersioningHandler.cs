using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?versioning: enables or suspends versioning. A bucket cannot become unversioned again.</summary>
internal sealed class PutBucketVersioningHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    private static readonly byte[] Enabled = "Enabled"u8.ToArray();
    private static readonly byte[] Suspended = "Suspended"u8.ToArray();

    public S3OperationKind Kind => S3OperationKind.PutBucketVersioning;

    public async Task HandleAsync(S3Call call)
    {
        (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var body = await RequestBody.ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
        var configuration = VersioningConfiguration.Parse(body);
        var setting = configuration.IsEnabled == true ? Enabled : Suspended;
        var set = await store.SetBucketSettingAsync(
            call.Bucket, BucketSettingNames.Versioning, setting, call.Aborted);
        set.Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
