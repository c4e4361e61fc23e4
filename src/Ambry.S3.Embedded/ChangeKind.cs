namespace Ambry.S3.Embedded;

/// <summary>The kinds of <see cref="StoreChange"/>.</summary>
public enum ChangeKind
{
    /// <summary>The key has a new version or delete marker.</summary>
    Added = 1,

    /// <summary>The version was removed.</summary>
    Removed = 2,

    /// <summary>The version's tags, ACL, lock or encryption key changed.</summary>
    Updated = 3,

    /// <summary>The store was restored from a backup. The change has no bucket and no key.</summary>
    Restored = 6,
}
