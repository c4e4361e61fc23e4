using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?lifecycle: the bucket's rules, as they were set.</summary>
internal sealed class GetBucketLifecycleConfigurationHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketLifecycleConfiguration;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        ReadOnlyMemory<byte>? body = null;
        if (await store.FindBucketSettingAsync(bucket, BucketSettingNames.Lifecycle, call.Aborted) is { } stored)
        {
            var document = LifecycleDocument.FromStored(stored);
            call.Http.Response.Headers[LifecycleDocument.MinimumSizeHeader] = document.MinimumSize;
            body = BucketDocuments.ToBytes(document.Xml);
        }

        await BucketDocuments.AnswerAsync(call, body, S3Errors.NoSuchLifecycleConfiguration);
    }
}
