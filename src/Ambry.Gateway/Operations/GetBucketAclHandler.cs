using Ambry.Access.Acls;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Acls;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?acl on a bucket. While ACLs are disabled, it shows only the owner.</summary>
internal sealed class GetBucketAclHandler : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketAcl;

    public async Task HandleAsync(S3Call call)
    {
        var acl = call.Access.Acl ?? Acl.Private(call.BucketOwner);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new AclDocument(acl, call.Owners.Show));
    }
}
