using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?acl on an object: replaces the ACL of exactly the version that was authorized.</summary>
internal sealed class PutObjectAclHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutObjectAcl;

    public async Task HandleAsync(S3Call call)
    {
        var found = (await store.FindTargetAsync(call)).RequireNoMarker(call);
        var acl = await RequestedAcls.ReadAsync(call, ObjectAcls.Of(call, found.Version).Owner, options);
        var value = call.Owners.Acls.Write(acl, call.BucketOwner);

        // While ACLs are disabled, "private" still removes a dormant ACL, which could otherwise wake up later.
        if (value is not null || found.Version.Fields.Find(VersionFields.Access) is not null)
        {
            (await store.SetFieldAsync(found, VersionFields.Access, value, call.Aborted)).Require(call);
        }

        VersionHeaders.Apply(call, found);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
