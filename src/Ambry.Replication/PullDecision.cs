using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>Interprets a peer's response for one partition. Pure.</summary>
/// <param name="Error">Why there is nothing to apply; BadRequest for an inconsistent response.</param>
/// <param name="From">The start of the records: the requested token, unless the peer's store was replaced.</param>
/// <param name="IsRestart">The position asked for does not exist in the peer's store.</param>
internal readonly record struct PullDecision(PeerError Error, FindToken From, bool IsRestart)
{
    public static PullDecision Of(in ReplicaPosition asked, ReplicaChanges answer)
    {
        if (answer.Error != PeerError.None)
        {
            return new PullDecision(answer.Error, asked.Next, false);
        }

        FindToken next = answer.Next;
        bool isReplaced = next.Incarnation != asked.Next.Incarnation;
        bool isCut = !isReplaced && next.Lsn < asked.Next.Lsn;
        FindToken from = isReplaced ? next with { Lsn = 0 } : isCut ? next : asked.Next;
        return IsSound(asked.Partition, from, answer)
            ? new PullDecision(PeerError.None, from, isReplaced || isCut)
            : new PullDecision(PeerError.BadRequest, asked.Next, false);
    }

    /// <summary>
    /// Whether the same request would have no effect on either side until one changes: the peer has nothing more, has
    /// caught up itself, and now knows that all its records are durable here. A gap holds the durable token back.
    /// </summary>
    public static bool IsIdle(in ReplicaPosition asked, ReplicaChanges answer) =>
        Of(asked, answer).Error == PeerError.None && !answer.IsCatchingUp && answer.LastLsn == answer.Next.Lsn
        && asked.Next == answer.Next && asked.Durable == answer.Next;

    /// <summary>
    /// An inconsistent response is rejected whole, because advancing past unsent records would lose them.
    /// </summary>
    private static bool IsSound(PartitionId partition, FindToken from, ReplicaChanges answer)
    {
        if (answer.Partition != partition || answer.Next.Incarnation == Guid.Empty
            || answer.Next.Lsn < from.Lsn || answer.LastLsn < answer.Next.Lsn)
        {
            return false;
        }

        long last = from.Lsn;
        foreach (StoreEntry entry in answer.Entries)
        {
            if (entry.Lsn <= last || entry.Lsn > answer.Next.Lsn || entry.Id.Partition != partition
                || entry.SizeBytes is < 0 or > BlobLimits.MaxContentBytes)
            {
                return false;
            }

            last = entry.Lsn;
        }

        return true;
    }
}
