using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Replication.Fragments;

/// <summary>One replica's answer to a request for a blob's content.</summary>
internal enum ContentAnswer
{
    /// <summary>No answer, or an error that says nothing about the blob.</summary>
    Silent,

    Present,

    /// <summary>The replica has the blob, but its bytes are wrong.</summary>
    Damaged,

    /// <summary>The replica is in sync and has no content.</summary>
    Absent,

    /// <summary>The replica has no content, but may have had it: it is new, rolled back or leaving.</summary>
    Unsure,
}

/// <summary>
/// Decides about a blob that can be neither copied nor decoded. A blob is skipped only if it cannot have been
/// acknowledged. Each later fragment adds a record to its replica, and that record leads here again. Pure.
/// </summary>
internal static class FragmentRules
{
    /// <summary>
    /// Returns NotFound if the blob may be skipped. Otherwise it is still wanted: DiskUnavailable means that a replica
    /// is silent, Corrupt that one is damaged, and NotLevel that the missing fragments may have been lost.
    /// </summary>
    /// <param name="answerOf">Covers every replica of the partition, the deciding one included.</param>
    public static PeerError Decide(Partition partition, Func<Replica, ContentAnswer> answerOf)
    {
        ErasureCode code = partition.Coding ?? throw new InvariantViolationException("the partition is coded");
        ContentAnswer[] full = [.. partition.Replicas.Where(replica => replica.Fragment is null).Select(answerOf)];
        Replica[] fragments = [.. partition.Replicas.Where(replica => replica.Fragment is not null)];
        if (full.Contains(ContentAnswer.Silent) || full.Contains(ContentAnswer.Damaged))
        {
            return full.Contains(ContentAnswer.Silent) ? PeerError.DiskUnavailable : PeerError.Corrupt;
        }

        // No write succeeds with k fragments. A number without a replica may have had one.
        int absent = fragments.GroupBy(replica => replica.Fragment)
            .Count(holders => holders.All(replica => answerOf(replica) == ContentAnswer.Absent));
        if (code.Width - absent <= code.Data)
        {
            return PeerError.NotFound;
        }

        Replica[] silent = [.. fragments.Where(replica => answerOf(replica) == ContentAnswer.Silent)];
        if (silent.Any(replica => !IsBeingReplaced(replica, fragments)))
        {
            return PeerError.DiskUnavailable;
        }

        if (fragments.Any(replica => answerOf(replica) == ContentAnswer.Damaged))
        {
            return PeerError.Corrupt;
        }

        // While a full replica exists, it has every blob that was acknowledged before the conversion.
        return (full.Length > 0 && silent.Length == 0) || !MayHaveMetQuorum(partition, fragments, answerOf)
            ? PeerError.NotFound
            : silent.Length > 0 ? PeerError.DiskUnavailable : PeerError.NotLevel;
    }

    public static ContentAnswer ToAnswer(PeerError error) => error switch
    {
        PeerError.None => ContentAnswer.Present,
        PeerError.Corrupt => ContentAnswer.Damaged,
        PeerError.NotFound or PeerError.Deleted or PeerError.Expired => ContentAnswer.Absent,
        PeerError.NotLevel => ContentAnswer.Unsure,
        _ => ContentAnswer.Silent,
    };

    /// <summary>Such a replica may never answer, and its replacement must still get in sync.</summary>
    private static bool IsBeingReplaced(Replica replica, Replica[] fragments) =>
        !ReplicaSyncState.IsPulledFrom(replica.State) || OthersWithFragmentOf(replica, fragments).Any();

    private static bool MayHaveMetQuorum(
        Partition partition, Replica[] fragments, Func<Replica, ContentAnswer> answerOf)
    {
        // Without all its replicas the map does not show which writes could succeed.
        return fragments.DistinctBy(replica => replica.Fragment).Count() < partition.Coding!.Value.Width
            ? fragments.Any(replica => answerOf(replica) != ContentAnswer.Present && MayHaveStored(replica))
            : partition.FragmentQuorum!.IsMetBy(MayHaveStored);

        // During a move, the new replica is unsure at first and the old one at last. The other one counts.
        bool MayHaveStored(Replica replica) => answerOf(replica) switch
        {
            ContentAnswer.Absent => false,
            ContentAnswer.Unsure =>
                OthersWithFragmentOf(replica, fragments).All(other => answerOf(other) == ContentAnswer.Unsure),
            _ => true,
        };
    }

    private static IEnumerable<Replica> OthersWithFragmentOf(Replica replica, Replica[] fragments) =>
        fragments.Where(other => other.Fragment == replica.Fragment && other.Node != replica.Node);
}
