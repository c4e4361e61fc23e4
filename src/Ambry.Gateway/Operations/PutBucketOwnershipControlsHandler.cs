using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?ownershipControls: sets the ownership of objects written by other accounts.</summary>
internal sealed class PutBucketOwnershipControlsHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutBucketOwnershipControls;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(store, call, BodyRules.Document, options.SmallDocumentBytesMax);
        var controls = OwnershipControls.Parse(body);
        if (controls == OwnershipControls.Default
            && call.Access.Acl?.Grants.Any(grant => grant.Account != call.BucketOwner) == true)
        {
            throw new S3Exception(S3Errors.InvalidBucketAclWithObjectOwnership);
        }

        await BucketDocuments.KeepAsync(store, call, BucketSettingNames.Ownership, controls, StatusCodes.Status200OK);
    }
}
