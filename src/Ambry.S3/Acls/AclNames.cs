using Ambry.Access.Acls;
using Ambry.S3.Errors;

namespace Ambry.S3.Acls;

/// <summary>The names of permissions and grantees on the wire.</summary>
public static class AclNames
{
    /// <summary>Stands for the grantee of aws-exec-read, which is no account of this store.</summary>
    internal const string Ec2 = "Amazon EC2";

    internal static readonly (AclPermission Permission, string Name, string Header)[] Permissions =
    [
        (AclPermission.FullControl, "FULL_CONTROL", "x-amz-grant-full-control"),
        (AclPermission.Read, "READ", "x-amz-grant-read"),
        (AclPermission.Write, "WRITE", "x-amz-grant-write"),
        (AclPermission.ReadAcp, "READ_ACP", "x-amz-grant-read-acp"),
        (AclPermission.WriteAcp, "WRITE_ACP", "x-amz-grant-write-acp"),
    ];

    internal static readonly (AclGrantee Grantee, string Uri)[] Groups =
    [
        (AclGrantee.AllUsers, "http://acs.amazonaws.com/groups/global/AllUsers"),
        (AclGrantee.AuthenticatedUsers, "http://acs.amazonaws.com/groups/global/AuthenticatedUsers"),
        (AclGrantee.LogDelivery, "http://acs.amazonaws.com/groups/s3/LogDelivery"),
    ];

    private const string EmailPrefix = "mailto:";

    /// <summary>The error for a grantee that is no account. AWS no longer accepts e-mail addresses.</summary>
    public static S3Exception UnknownAccount(string id) => id.StartsWith(EmailPrefix, StringComparison.Ordinal)
        ? new S3Exception(S3Errors.MethodNotAllowed, "A grantee cannot be named by e-mail address. Use its id.")
        : Invalid("Invalid id", "CanonicalUser/ID", id);

    /// <param name="type">The name of the grantee's element, or its key in a header.</param>
    internal static AclGrant ToGrant(string type, string value, AclPermission permission) =>
        type.ToLowerInvariant() switch
        {
            "id" => new(AclGrantee.Account, value, permission),
            "emailaddress" => new(AclGrantee.Account, EmailPrefix + value, permission),
            "uri" => Array.Find(Groups, group => group.Uri == value) is (var grantee, not null)
                ? new(grantee, "", permission)
                : throw Invalid("Invalid group uri", "Group/URI", value),
            _ => throw Invalid("Argument format not recognized", "Grantee", type),
        };

    internal static S3Exception Invalid(string message, string name, string value) =>
        new(S3Errors.InvalidArgument, message) { Extras = [new("ArgumentName", name), new("ArgumentValue", value)] };

    /// <summary>Returns the x-amz-grant-* headers that ask for these grants.</summary>
    public static IEnumerable<KeyValuePair<string, string>> ToHeaders(IEnumerable<AclGrant> grants) =>
        from grant in grants
        group grant.Grantee == AclGrantee.Account
            ? $"id=\"{grant.Account}\""
            : $"uri=\"{Groups.First(known => known.Grantee == grant.Grantee).Uri}\""
        by Permissions.First(known => known.Permission == grant.Permission).Name into same
        select KeyValuePair.Create(
            $"x-amz-grant-{same.Key.ToLowerInvariant().Replace('_', '-')}", string.Join(", ", same));
}
