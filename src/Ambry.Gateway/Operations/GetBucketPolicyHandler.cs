using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?policy: returns the text as it was sent, because tools compare it.</summary>
internal sealed class GetBucketPolicyHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketPolicy;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var stored = await store.FindBucketSettingAsync(bucket, BucketSettingNames.Policy, call.Aborted)
            ?? throw BucketDocuments.Absent(call, S3Errors.NoSuchBucketPolicy);
        var text = PolicyCodec.TextOf(stored);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, text, "application/json");
    }
}
