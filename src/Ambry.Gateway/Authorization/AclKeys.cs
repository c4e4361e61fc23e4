using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Acls;
using Ambry.S3.Errors;
using static Ambry.S3.Operations.S3OperationKind;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The condition keys for the ACL that a request stores, whether a canned name, grant headers, a document or an
/// existing version supplies it. Each key is named by its header.
/// </summary>
internal static class AclKeys
{
    public static AttributeValue Find(OperationCall call, in AccessTarget target, string header)
    {
        var bucketOwner = target.Bucket?.Owner ?? call.Owner;
        var stored = target.Stored?.FindAcl(target.Access, bucketOwner);
        if (target.Stored is { IsOfUpload: true })
        {
            // The upload does not record in which form its request named the ACL.
            var acl = stored ?? Acl.Private(bucketOwner);
            var value = Describe(acl, header, bucketOwner, AclSpellings.CannedEqualTo(acl, bucketOwner), true);
            return value with { MayBeAbsent = true };
        }

        if (stored is not null && !stored.IsPrivateTo(stored.Owner))
        {
            return OfWhole(stored, header, bucketOwner);
        }

        try
        {
            return OfRequest(call, header, bucketOwner);
        }
        catch (S3Exception)
        {
            // The handler refuses a malformed ACL, but only a caller with access learns why.
            return new(call.Header(header) is { } text ? [[text.Trim()]] : []);
        }
    }

    private static AttributeValue OfRequest(OperationCall call, string header, string bucketOwner)
    {
        var isUpload = OperationKeys.IsUpload(call);
        if (!isUpload && call.Operation.Kind is not (CreateBucket or PutBucketAcl or PutObjectAcl))
        {
            return new([]);
        }

        var owner = isUpload ? call.Caller.CanonicalId : bucketOwner;
        if (AclHeaders.Parse(call.Request.Headers, call.Target.Query, owner, bucketOwner) is { } acl)
        {
            string[] canned = call.Header(AclHeaders.Canned) is { } name ? [name.Trim()] : [];
            return Describe(acl, header, bucketOwner, canned, namesGrants: canned.Length == 0);
        }

        return call.Operation.Selector == "acl" && call.Prefetched?.Document is { IsEmpty: false } document
            && AclDocument.Parse(document) is var sent && !sent.IsPrivateTo(sent.Owner)
                ? OfWhole(sent, header, bucketOwner)
                : new([]);
    }

    /// <summary>An ACL that no header named counts as canned if it can, and otherwise as grants.</summary>
    private static AttributeValue OfWhole(Acl acl, string header, string bucketOwner)
    {
        var canned = AclSpellings.CannedEqualTo(acl, bucketOwner);
        return Describe(acl, header, bucketOwner, canned, namesGrants: canned.Length == 0);
    }

    private static AttributeValue Describe(
        Acl acl, string header, string bucketOwner, string[] canned, bool namesGrants)
    {
        if (header == AclHeaders.Canned)
        {
            return new(canned.Length > 0 ? [canned] : []) { Implied = AclSpellings.CannedWithin(acl) };
        }

        string[] grantees = namesGrants ? AclSpellings.GranteesOf(acl, header) : [];
        return new(Array.ConvertAll(grantees, grantee => new[] { grantee }))
        {
            Implied = AclSpellings.ThirdPartiesWith(acl, header, bucketOwner),
        };
    }
}
