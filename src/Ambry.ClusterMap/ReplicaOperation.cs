namespace Ambry.ClusterMap;

/// <summary>The kinds of requests to a replica.</summary>
public enum ReplicaOperation
{
    Put,
    Get,
    Delete,
    UpdateTtl,
    Undelete,
}
