namespace Ambry.Gateway.AccessLogs;

/// <summary>Each category has its own buffer and files, so a flood in one displaces nothing in another.</summary>
public enum AccessCategory
{
    /// <summary>Changes of identities, permissions, locks and settings that took effect or may have.</summary>
    Changes,

    /// <summary>Deletions and renames of objects, and aborted uploads.</summary>
    Deletions,

    /// <summary>Uploads and copies that may have replaced an object for good, or have set an ACL.</summary>
    Writes,

    /// <summary>The removals by lifecycle rules.</summary>
    Lifecycle,

    /// <summary>The changes that were refused.</summary>
    Refused,

    /// <summary>All other requests.</summary>
    Requests,
}
