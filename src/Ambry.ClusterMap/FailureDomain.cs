namespace Ambry.ClusterMap;

/// <summary>A set of nodes that can fail together, from narrow to wide.</summary>
public enum FailureDomain
{
    Node,
    Machine,
    Rack,
}
