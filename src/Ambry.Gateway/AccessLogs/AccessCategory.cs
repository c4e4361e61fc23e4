namespace Ambry.Gateway.AccessLogs;

/// <summary>Each category has its own buffer and files, so a flood in one displaces nothing in another.</summary>
public enum AccessCategory
{
    /// <summary>Deletions, and changes of permissions or settings, that took effect or may have.</summary>
    Changes,

    /// <summary>The removals by lifecycle rules.</summary>
    Lifecycle,

    /// <summary>The changes that were refused.</summary>
    Refused,

    /// <summary>All other requests.</summary>
    Requests,
}
