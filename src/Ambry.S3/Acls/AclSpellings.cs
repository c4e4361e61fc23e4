using Ambry.Access.Acls;

namespace Ambry.S3.Acls;

/// <summary>The header values that describe an ACL, for the conditions of policies. Pure.</summary>
public static class AclSpellings
{
    private static readonly string[] Sharing =
        ["public-read", "public-read-write", "authenticated-read", "aws-exec-read", "log-delivery-write"];

    private static readonly string[] Canned =
        ["private", "bucket-owner-read", AclHeaders.BucketOwnerFullControl, .. Sharing];

    /// <summary>The canned ACLs that have exactly these grants.</summary>
    public static string[] CannedEqualTo(Acl acl, string bucketOwner) => Array.FindAll(Canned, name =>
        acl.Grants.ToHashSet().SetEquals(
            Acl.Private(acl.Owner).Grants.Concat(AclHeaders.GrantsOf(name, acl.Owner, bucketOwner))));

    /// <summary>The canned ACLs that grant to third parties, and no more than this ACL does.</summary>
    public static string[] CannedWithin(Acl acl) => Array.FindAll(Sharing, name =>
        Array.TrueForAll(AclHeaders.GrantsOf(name, acl.Owner, acl.Owner), grant => Includes(acl, grant)));

    /// <summary>The grantees that a grant header would list.</summary>
    public static string[] GranteesOf(Acl acl, string header) =>
        [.. acl.Grants.Where(grant => grant.Permission == PermissionOf(header)).Select(Show).Distinct()];

    /// <summary>The grantees other than the two owners that have the header's permission, by any grants.</summary>
    public static string[] ThirdPartiesWith(Acl acl, string header, string bucketOwner) =>
    [
        .. acl.Grants
            .Where(grant => grant.Grantee != AclGrantee.Account
                || (grant.Account != acl.Owner && grant.Account != bucketOwner))
            .Where(grant => Includes(acl, grant with { Permission = PermissionOf(header) }))
            .Select(Show)
            .Distinct(),
    ];

    private static AclPermission PermissionOf(string header) =>
        AclNames.Permissions.First(known => known.Header == header).Permission;

    private static bool Includes(Acl acl, AclGrant wanted) => acl.Grants
        .Where(grant => grant.Grantee == wanted.Grantee && grant.Account == wanted.Account)
        .Aggregate(AclPermission.None, (all, grant) => all | grant.Permission)
        .HasFlag(wanted.Permission);

    private static string Show(AclGrant grant) => grant.Grantee == AclGrantee.Account
        ? $"id={grant.Account}"
        : $"uri={AclNames.Groups.First(group => group.Grantee == grant.Grantee).Uri}";
}
