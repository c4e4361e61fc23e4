using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>Which replicas an operation asks, and in which order. Thread safe.</summary>
internal sealed class ReplicaSelector(RouterServices services)
{
    /// <summary>
    /// One in this many reads neither avoids a slow node nor prefers this process, so that all latencies stay known.
    /// These reads are too few to affect the 99th percentile, and are hedged like any other.
    /// </summary>
    private const int ExploreOneIn = 128;

    private const int LocalRank = 0;
    private const int OriginRank = 10;
    private const int OtherRank = 20;
    private const int MayNotVote = 1;
    private const int Slow = 2;
    private const int SlowTier = 4;
    private const int Behind = 50;
    private const int Down = 100;
    private const int Offline = 200;

    /// <summary>
    /// Orders all replicas that may hold the blob: healthy local ones, the origin data centre, other data centres,
    /// those that a change of the blob is still on its way to, those marked down, and offline ones. Within a data
    /// centre, much slower nodes come last. A replica in this process wins a tie; other ties are shuffled.
    /// </summary>
    /// <param name="sizeClass">The response's size class, within which latencies are compared.</param>
    public IReadOnlyList<Replica> ForGet(ClusterView view, Partition partition, BlobId id, ReadSize sizeClass)
    {
        if (partition.OnlyCopy is { } only)
        {
            return IsReadable(only) ? partition.Replicas : [];
        }

        Replica[] replicas = partition.Replicas.Where(IsReadable).ToArray();
        bool explores = !services.Options.AvoidSlowNodes || services.Ids.NextInt(ExploreOneIn) == 0;
        TimeSpan slowFrom =
            explores ? TimeSpan.MaxValue : services.Latencies.GetSlowFrom(partition.LocalReplicas, sizeClass);
        int[] ranks = new int[replicas.Length];
        for (int i = 0; i < ranks.Length; i++)
        {
            Replica replica = replicas[i];
            bool isLocal = replica.DataCenter == view.LocalDataCenter;
            int rank = isLocal ? LocalRank : replica.DataCenter == id.Origin ? OriginRank : OtherRank;
            rank += ReplicaEligibility.MayVoteNotFound(replica.State) ? 0 : MayNotVote;
            rank += isLocal && services.Latencies.IsSlow(replica.Node, sizeClass, slowFrom) ? Slow : 0;
            rank += replica.IsSlow ? SlowTier : 0;
            rank += services.PendingChanges.Contains(id, replica) ? Behind : 0;
            rank += services.FailureDetector.Look(replica) == ReplicaHealth.Down ? Down : 0;
            rank += ReplicaEligibility.AllowsLastResortGet(replica.State) ? Offline : 0;
            int hops = !explores && services.IsInProcess(replica.Node) ? 0 : 1;
            ranks[i] = (rank << 17) | (hops << 16) | services.Ids.NextInt(1 << 16);
        }

        Array.Sort(ranks, replicas);
        return replicas;
    }

    /// <summary>
    /// The local replicas to write to: those thought to be down are left out when the others are enough for the quorum.
    /// Fewer than the target means that the partition cannot be written to.
    /// </summary>
    /// <param name="hasSlipped">Whether the chunk missed a quorum already. No replica is left out then: a node that
    /// is back stays marked down until its back-off ends, and one that just died is not marked yet.</param>
    public IReadOnlyList<Replica> ForPut(Partition partition, int successTarget, bool hasSlipped)
    {
        if (partition.ServesFragments)
        {
            return ForFragments(partition, hasSlipped);
        }

        if (partition.Redundancy.LocalCopies == 1)
        {
            return IsWritable(partition.LocalReplicas[0]) ? partition.LocalReplicas : [];
        }

        List<Replica> up = [];
        List<Replica> down = [];
        foreach (Replica replica in partition.LocalReplicas)
        {
            if (IsWritable(replica))
            {
                bool isDown = services.FailureDetector.Check(replica) == ReplicaHealth.Down;
                (isDown ? down : up).Add(replica);
            }
        }

        if (hasSlipped || up.Count < successTarget
            || (partition.NeedsTwoMachines && !partition.IsSpreadBy(up.Contains)))
        {
            up.AddRange(down);
        }

        // The first few might share a machine, and a disk set promises every copy.
        if (partition.NeedsTwoMachines || services.Map.Current.IsDiskSet)
        {
            return partition.IsSpreadBy(IsWritable) ? up : [];
        }

        return up.Count > services.Options.PutParallelism ? up.GetRange(0, services.Options.PutParallelism) : up;
    }

    /// <summary>All replicas that accept changes, in all data centres, since a change should reach every one.</summary>
    public static IReadOnlyList<Replica> ForChange(Partition partition, ReplicaOperation operation) =>
        partition.OnlyCopy is { } only && ReplicaEligibility.Allows(only.State, operation)
            ? partition.Replicas
            : FindAllowing(partition, operation);

    /// <summary>Leaves out replicas that are down and not needed. Empty if too few take puts.</summary>
    private List<Replica> ForFragments(Partition partition, bool hasSlipped)
    {
        List<Replica> writable = [.. partition.Replicas.Where(IsWritable)];
        List<Replica> up = writable.FindAll(replica => services.FailureDetector.Check(replica) != ReplicaHealth.Down);
        FragmentQuorum quorum = partition.FragmentQuorum!;
        return !hasSlipped && quorum.IsMetBy(up.Contains) ? up : quorum.IsMetBy(IsWritable) ? writable : [];
    }

    private static Replica[] FindAllowing(Partition partition, ReplicaOperation operation) =>
        partition.Replicas.Where(r => ReplicaEligibility.Allows(r.State, operation)).ToArray();

    private static bool IsReadable(Replica replica) =>
        ReplicaEligibility.Allows(replica.State, ReplicaOperation.Get)
        || ReplicaEligibility.AllowsLastResortGet(replica.State);

    private static bool IsWritable(Replica replica) => ReplicaEligibility.Allows(replica.State, ReplicaOperation.Put);
}
