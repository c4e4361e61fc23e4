using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?acl on a bucket. While ACLs are disabled, only the private ACL is accepted.</summary>
internal sealed class PutBucketAclHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutBucketAcl;

    public async Task HandleAsync(S3Call call)
    {
        var acl = await RequestedAcls.ReadAsync(call, call.BucketOwner, options);
        if (call.Access.HasAcls)
        {
            var value = call.Owners.Acls.Write(acl, call.BucketOwner);
            (await store.SetBucketSettingAsync(call.Bucket, BucketSettingNames.Acl, value, call.Aborted)).Require(call);
        }

        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
