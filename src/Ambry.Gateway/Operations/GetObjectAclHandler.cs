using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Acls;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?acl on an object. While ACLs are disabled, it shows only the bucket's owner.</summary>
internal sealed class GetObjectAclHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetObjectAcl;

    public async Task HandleAsync(S3Call call)
    {
        var found = (await store.FindTargetAsync(call)).Require(call);
        var acl = ObjectAcls.Of(call, found.Version);
        VersionHeaders.Apply(call, found);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new AclDocument(acl, call.Owners.Show));
    }
}
