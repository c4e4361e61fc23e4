using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Acls;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Operations;

/// <summary>Reads the ACL of a request and checks it against object ownership and the public access block.</summary>
internal static class RequestedAcls
{
    /// <summary>Returns null if no header names an ACL, or if a lenient gateway ignores it.</summary>
    /// <param name="owner">The owner of the bucket or object that gets the ACL.</param>
    public static Acl? FromHeaders(OperationCall call, in AccessTarget target, string owner)
    {
        var mayIgnore = call.Permissions.IsLenient && !target.Access.HasAcls && call.Operation.Selector != "acl";
        Acl? acl;
        try
        {
            acl = AclHeaders.Parse(call.Request.Headers, call.Target.Query, owner, target.Bucket?.Owner ?? owner);
        }
        catch (S3Exception fault) when (mayIgnore && fault.Error == S3Errors.InvalidArgument)
        {
            return null;
        }

        return acl is null || (mayIgnore && !acl.IsPrivateTo(target.Bucket?.Owner ?? call.Owner))
            ? null
            : Check(call, target, acl);
    }

    /// <summary>Reads the argument of PutBucketAcl or PutObjectAcl, which is either headers or a document.</summary>
    public static async Task<Acl> ReadAsync(OperationCall call, string owner, GatewayOptions options)
    {
        var target = call.TargetFor(call.Target.Key);
        var fromHeaders = FromHeaders(call, target, owner);
        var body = await RequestBody.ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
        if (body.IsEmpty)
        {
            return fromHeaders ?? throw new S3Exception(S3Errors.MissingSecurityHeader)
            {
                Extras = [new("MissingHeaderName", AclHeaders.Canned)],
            };
        }

        var acl = fromHeaders is null
            ? Check(call, target, Parse(call, body))
            : throw new S3Exception(S3Errors.UnexpectedContent);
        return acl.Owner == owner
            ? acl
            : throw new S3Exception(S3Errors.AccessDenied, "An ACL cannot change the owner.");
    }

    private static Acl Parse(OperationCall call, ReadOnlyMemory<byte> body)
    {
        try
        {
            return AclDocument.Parse(body);
        }
        catch (S3Exception fault) when (fault.Error == S3Errors.MalformedXML && call.Access.HasAcls)
        {
            throw new S3Exception(S3Errors.MalformedACLError);
        }
    }

    private static Acl Check(OperationCall call, in AccessTarget target, Acl acl)
    {
        if (!target.Access.HasAcls)
        {
            return acl.IsPrivateTo(target.Bucket?.Owner ?? call.Owner)
                ? acl
                : throw new S3Exception(call.Operation.Kind == S3OperationKind.CreateBucket
                    ? S3Errors.InvalidBucketAclWithObjectOwnership
                    : S3Errors.AccessControlListNotSupported);
        }

        if (acl.IsPublic && target.Access.Block.HasFlag(PublicAccessBlock.BlockPublicAcls))
        {
            throw Permissions.Deny(call, call.Operation.Asks[0].Action, target, Denial.BlockPublicAcls);
        }

        foreach (var grant in acl.Grants)
        {
            if (grant.Grantee == AclGrantee.Account && grant.Account != acl.Owner
                && call.Owners.Find(grant.Account) is null)
            {
                throw AclNames.UnknownAccount(grant.Account);
            }
        }

        return acl;
    }
}
