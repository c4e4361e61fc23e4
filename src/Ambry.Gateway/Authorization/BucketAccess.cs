using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Access.Policies;
using Ambry.Metadata;

namespace Ambry.Gateway.Authorization;

/// <summary>The members have S3's names.</summary>
internal enum ObjectOwnership
{
    BucketOwnerEnforced,
    BucketOwnerPreferred,
    ObjectWriter,
}

/// <summary>The compiled access settings of a bucket. Immutable.</summary>
/// <param name="Acl">Null when ACLs are disabled or the bucket is private.</param>
/// <param name="Block">Includes the account's switches whenever they can affect a decision.</param>
internal sealed record BucketAccess(Policy? Policy, ObjectOwnership Ownership, Acl? Acl, PublicAccessBlock Block)
{
    public static readonly BucketAccess Default =
        new(null, ObjectOwnership.BucketOwnerEnforced, null, PublicAccessBlock.None);

    /// <summary>Set for every stored bucket that has ACLs.</summary>
    public AclGenerations? Generations { get; init; }

    public bool HasAcls => Ownership != ObjectOwnership.BucketOwnerEnforced;

    public bool MayBePublic => HasAcls || Policy is { IsPublic: true };

    /// <summary>Null when ACLs are disabled or the version is private to the bucket's owner.</summary>
    public Acl? AclOf(ObjectVersion? version, string bucketOwner) =>
        HasAcls && version?.Fields.Find(VersionFields.Access) is { } field
            ? Generations!.Resolve(AclCodec.Read(field.Span, bucketOwner), bucketOwner)
            : null;

    /// <summary>Whether a decision for this caller may depend on the ACL or the tags of the existing object.</summary>
    public bool DependsOnObject(Principal who) =>
        HasAcls || Policy is { ReadsObjectTags: true } || who.Boundary is { Policy.ReadsObjectTags: true }
        || ReadsTags(who.Policies) || ReadsTags(who.SessionPolicies);

    private static bool ReadsTags(IReadOnlyList<NamedPolicy>? policies)
    {
        for (var i = 0; i < policies?.Count; i++)
        {
            if (policies[i].Policy.ReadsObjectTags)
            {
                return true;
            }
        }

        return false;
    }
}
