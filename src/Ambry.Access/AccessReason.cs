namespace Ambry.Access;

/// <summary>The rule that decided an access request.</summary>
public enum AccessReason
{
    /// <summary>No rule allows it.</summary>
    None,

    /// <summary>The root account has full access to all stored data.</summary>
    Root,

    /// <summary>The principal owns the bucket.</summary>
    Owner,

    /// <summary>
    /// The resource has no owner: a bucket to be created, the caller's bucket list, or a nonexistent bucket.
    /// </summary>
    Unowned,

    /// <summary>The operator's right covers the action.</summary>
    Operator,

    /// <summary>The action is public: it reveals nothing about stored data.</summary>
    Public,

    /// <summary>A service has access to all blobs of the handle API.</summary>
    Service,

    /// <summary>A service signed a URL for it.</summary>
    SignedUrl,

    /// <summary>A policy of the user, its groups or its role allows it.</summary>
    IdentityPolicy,

    /// <summary>The bucket policy or the trust policy allows it.</summary>
    ResourcePolicy,

    /// <summary>The ACL of the bucket or the object allows it.</summary>
    Acl,
}
