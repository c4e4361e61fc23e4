namespace Ambry.Access.Acls;

/// <summary>The numbers are stored.</summary>
[Flags]
public enum AclPermission
{
    None = 0,
    Read = 1,
    Write = 2,
    ReadAcp = 4,
    WriteAcp = 8,
    FullControl = Read | Write | ReadAcp | WriteAcp,
}

/// <summary>The numbers are stored.</summary>
public enum AclGrantee
{
    Account = 0,
    AllUsers = 1,
    AuthenticatedUsers = 2,
    LogDelivery = 3,
}

/// <param name="Account">The canonical id; empty for a group.</param>
public readonly record struct AclGrant(AclGrantee Grantee, string Account, AclPermission Permission)
{
    public bool IsPublic => Grantee is AclGrantee.AllUsers or AclGrantee.AuthenticatedUsers;
}

/// <summary>The owner and the access control list of a bucket or an object version. Immutable.</summary>
public sealed class Acl(string owner, IReadOnlyList<AclGrant> grants)
{
    public const int GrantsMax = 100;

    /// <summary>The canonical id under which S3 records anonymous writers.</summary>
    public const string AnonymousOwner = "65a011a29cdf8ec533ec3d1ccaae921c";

    public string Owner => owner;

    public IReadOnlyList<AclGrant> Grants => grants;

    public bool IsPublic => grants.Any(grant => grant.IsPublic);

    public static Acl Private(string owner) => new(owner, [new(AclGrantee.Account, owner, AclPermission.FullControl)]);

    /// <summary>Whether the list gives this account full control and nobody else anything.</summary>
    public bool IsPrivateTo(string account) =>
        owner == account && grants.Count > 0
        && grants.All(grant => grant == new AclGrant(AclGrantee.Account, account, AclPermission.FullControl));
}
