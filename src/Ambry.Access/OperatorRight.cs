namespace Ambry.Access;

/// <summary>An operator's permission level. Each level includes the previous ones.</summary>
public enum OperatorRight
{
    /// <summary>Public actions only: the health status for probes.</summary>
    None,

    /// <summary>The metrics.</summary>
    Metrics,

    /// <summary>All read-only actions that expose no secret.</summary>
    Read,

    /// <summary>All actions, including changes and access to secrets.</summary>
    Operate,
}
