using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Records, per member, the send time of the last request that confirmed this leader. Thread safe.</summary>
internal sealed class ConfirmedMembers
{
    private readonly ConcurrentDictionary<DataNodeId, Heartbeat> _newest = new();

    public void Add(Heartbeat confirmed)
    {
        if (confirmed is { Member: { } member, Term: not null })
        {
            _newest.AddOrUpdate(
                member,
                confirmed,
                (_, present) => present.Asked.Timestamp > confirmed.Asked.Timestamp ? present : confirmed);
        }
    }

    /// <summary>
    /// The latest instant such that a majority, including this member, confirmed the term's leader in requests sent at
    /// or after it; null if there is none.
    /// </summary>
    /// <param name="now">The instant used for this member.</param>
    public LeaseInstant? MajorityAsked(long term, IReadOnlyList<DataNodeId> members, DataNodeId self, LeaseInstant now)
    {
        var asked = new List<LeaseInstant>(members.Count);
        foreach (var member in members)
        {
            if (member == self)
            {
                asked.Add(now);
            }
            else if (_newest.TryGetValue(member, out var heartbeat) && heartbeat.Term == term)
            {
                asked.Add(heartbeat.Asked);
            }
        }

        int majority = (members.Count / 2) + 1;
        if (asked.Count < majority)
        {
            return null;
        }

        asked.Sort((one, other) => other.Timestamp.CompareTo(one.Timestamp));
        return asked[majority - 1];
    }
}
