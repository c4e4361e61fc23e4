using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>
/// How a partition protects its blobs. Write quorums and the short cuts for a single copy derive from this, never from
/// the number of nodes or processes. It counts replicas in every state, because one that is offline or still catching
/// up may hold a blob or receive it by replication.
/// </summary>
/// <param name="Copies">The replicas in all data centres.</param>
/// <param name="LocalCopies">Those in the viewer's data centre.</param>
public readonly record struct Redundancy(int Copies, int LocalCopies)
{
    /// <summary>Null unless the partition is coded. <see cref="FragmentQuorum"/> then decides its writes.</summary>
    public ErasureCode? Coding { get; init; }

    /// <summary>Whether one replica holds everything, so that nothing needs a quorum and nothing replicates.</summary>
    public bool IsOnlyCopy => Copies == 1 && Coding is null;

    /// <summary>Whether another replica can supply what one has lost.</summary>
    public bool HasPeers => Copies > 1;

    /// <summary>The local full replicas that must have a new blob on disk.</summary>
    /// <param name="wanted">The quorum of a partition that has enough copies.</param>
    public int WriteQuorum(int wanted) => Math.Min(wanted, LocalCopies);
}
