using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Chooses the requests of each round of <see cref="MemberPoll"/>. In a large cluster they have a budget: all processes
/// doubt the same shards at once, and their polls would cause the next elections. One caller at a time.
/// </summary>
/// <param name="self">The member in this process, which every round asks.</param>
internal sealed class PollRounds(MetadataDirectory directory, DataNodeId? self, TimeSpan period, TimeProvider time)
{
    /// <summary>The most replicas that a parity asks for. With more nodes a round asks only a few.</summary>
    private const int PolledMax = 9;

    /// <summary>An idle process with 64 shards then finds a dead leader within half a minute.</summary>
    private const int LeadersPerRound = 2;

    /// <summary>Twice the requests of a round in which no shard is in doubt.</summary>
    private const int RequestsPerPeriod = 8;

    /// <summary>Pays for the quick rounds of one failover.</summary>
    private const int BurstRequests = 100;

    /// <summary>Each search asks all members of its shard again and again.</summary>
    private const int SearchesMax = 2;

    private long _turn;
    private int _doubtTurn;
    private double _credit = BurstRequests;
    private long _creditedAt = time.GetTimestamp();

    /// <summary>Whether the next round may begin before its period is over.</summary>
    public bool MayHurry => !IsLarge || _credit >= PolledMax;

    private bool IsLarge => directory.Members.Count > PolledMax;

    /// <summary>Leaders in turn, members of the shards in doubt, and one node of any kind.</summary>
    public IReadOnlyList<DataNodeId> NextMembers()
    {
        var all = directory.Members;
        if (all.Count <= PolledMax)
        {
            return all;
        }

        long turn = _turn++;
        var leaders = Enumerable.Range(0, LeadersPerRound)
            .Select(i => directory.LeaderOf((int)(((turn * LeadersPerRound) + i) % directory.ShardCount)));
        List<DataNodeId> round =
            [.. leaders.Append(self).Append(all[(int)(turn % all.Count)]).OfType<DataNodeId>().Distinct()];
        DataNodeId[] doubted = [.. directory.TrustLeaders().SelectMany(directory.CandidatesFor).Except(round)];

        long now = time.GetTimestamp();
        double earned = time.GetElapsedTime(_creditedAt, now) / period * RequestsPerPeriod;
        (_credit, _creditedAt) = (Math.Min(BurstRequests, _credit + earned), now);
        int count = Math.Clamp((int)_credit - round.Count, 0, doubted.Length);
        round.AddRange(InTurn(doubted, _doubtTurn).Take(count));
        _doubtTurn = count == 0 ? _doubtTurn : (_doubtTurn + count) % doubted.Length;
        _credit = Math.Max(0, _credit - round.Count);
        return round;
    }

    /// <summary>The shards whose leaders did not respond in the last round, and may respond through a relay.</summary>
    public IReadOnlyList<int> NextProbes()
    {
        var silent = directory.Leaderless(period * 1.25);
        if (!IsLarge)
        {
            return silent;
        }

        // The rounds follow an election. Only the leader of the system shard is not trusted between them.
        var isRelayed = silent
            .Where(shard => directory.LeaderOf(shard) is { } leader && (shard == 0 || directory.IsSuspect(leader)))
            .ToLookup(shard => directory.RelayedLeaderOf(shard) is not null);
        return [.. isRelayed[true], .. InTurn([.. isRelayed[false]], _turn).Take(SearchesMax)];
    }

    private static IEnumerable<T> InTurn<T>(T[] all, long turn) =>
        all.Select((_, index) => all[(turn + index) % all.Length]);
}
