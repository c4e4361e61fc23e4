namespace Ambry.Server;

/// <summary>The kinds of peer requests, used as metric labels and for disabling requests.</summary>
public enum PeerOperation
{
    Put,
    Get,
    Delete,
    UpdateTtl,
    Undelete,

    /// <summary>First phase of a peer's pull.</summary>
    ReplicaMetadata,

    /// <summary>Second phase of a peer's pull.</summary>
    FetchBlobs,
}
