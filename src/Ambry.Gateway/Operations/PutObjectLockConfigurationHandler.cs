using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Locks;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?object-lock: turns object lock on for good, and replaces the default retention.</summary>
internal sealed class PutObjectLockConfigurationHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutObjectLockConfiguration;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(store, call, BodyRules.Document, options.SmallDocumentBytesMax);
        var (isCompliance, days, years) = ObjectLockConfiguration.Parse(body);
        var value = new BucketLock(isCompliance, days, years).Encode();
        (await store.SetBucketSettingAsync(call.Bucket, BucketSettings.ObjectLock, value, call.Aborted)).Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
