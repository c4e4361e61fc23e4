using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// When each member was last asked what it then confirmed: that it follows this leader. Thread safe.
/// </summary>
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

    /// <summary>The newest instant since which a majority, this member among it, was asked and confirmed the leader of
    /// a term; null when there is none.</summary>
    /// <param name="now">What counts for this member itself.</param>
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
