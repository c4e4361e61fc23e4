using Ambry.Gateway.Documents;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?policyStatus: whether the bucket policy is public. ACLs do not count.</summary>
internal sealed class GetBucketPolicyStatusHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketPolicyStatus;

    public async Task HandleAsync(S3Call call)
    {
        (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var policy = call.Access.Policy ?? throw BucketDocument.Absent(call, S3Errors.NoSuchBucketPolicy);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new PolicyStatusDocument(policy.IsPublic));
    }
}
