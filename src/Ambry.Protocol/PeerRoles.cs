namespace Ambry.Protocol;

/// <summary>The roles of a cluster process, which determine the requests it may send.</summary>
[Flags]
public enum PeerRoles
{
    /// <summary>No request is permitted.</summary>
    None = 0,

    Gateway = 1,
    Data = 2,
    Metadata = 4,

    /// <summary>Also given to peers that prove cluster membership but no specific role.</summary>
    All = Gateway | Data | Metadata,
}
