using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.S3.Acls;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Operations;

/// <summary>The owner and the ACL of object versions.</summary>
internal static class ObjectAcls
{
    /// <summary>The fields of a new version. An object that is private to the bucket's owner needs none.</summary>
    public static IReadOnlyList<VersionField> FieldsOf(OperationCall call)
    {
        var owner = OwnerOfNew(call);
        var acl = RequestedAcls.FromHeaders(call, call.TargetFor(call.Target.Key), owner);
        return call.Access.HasAcls && call.Owners.Acls.Write(acl ?? Acl.Private(owner), call.BucketOwner) is { } value
            ? [new VersionField(VersionFields.Access, value)]
            : [];
    }

    public static Acl Of(OperationCall call, ObjectVersion version) =>
        call.Access.AclOf(version, call.BucketOwner) ?? Acl.Private(call.BucketOwner);

    /// <summary>The Owner element of a listed version.</summary>
    public static XmlOwner ShowOwner(OperationCall call, ObjectVersion version, XmlOwner ofBucket) =>
        call.Access.AclOf(version, ofBucket.Id) is { } acl ? call.Owners.Show(acl.Owner) : ofBucket;

    /// <summary>The Owner element of an upload: the account that will own the object.</summary>
    public static XmlOwner ShowOwner(OperationCall call, UploadRecord upload) => call.Owners.Show(
        call.Access.HasAcls && upload.Fields.Find(VersionFields.Access) is { } field
            ? call.Owners.Acls.Resolve(AclCodec.Read(field.Span, call.BucketOwner), call.BucketOwner).Owner
            : call.BucketOwner);

    /// <summary>An append keeps the object's ACL, so a request for another one is rejected.</summary>
    public static void CheckAppend(OperationCall call, ObjectVersion current)
    {
        if (RequestedAcls.FromHeaders(call, call.TargetFor(call.Target.Key), OwnerOfNew(call)) is { } wanted
            && !wanted.Grants.ToHashSet().SetEquals(Of(call, current).Grants))
        {
            throw new S3Exception(S3Errors.InvalidRequest, "The ACL cannot be changed by appending.");
        }
    }

    /// <summary>The store's root writes on behalf of the bucket's owner, who must be able to read the object.</summary>
    private static string OwnerOfNew(OperationCall call) =>
        !call.Access.HasAcls || call.Permissions.IsRoot(call.Caller) || call.Caller.Kind == PrincipalKind.LogDelivery
        || (call.Access.Ownership == ObjectOwnership.BucketOwnerPreferred
            && call.Header(AclHeaders.Canned)?.Trim() == AclHeaders.BucketOwnerFullControl)
            ? call.BucketOwner
            : call.Caller.CanonicalId;
}
