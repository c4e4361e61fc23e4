using static Ambry.Metadata.Placement.HostTable;

namespace Ambry.Metadata.Placement;

/// <summary>
/// Chooses the next moves of shards: first for their number of replicas and for nodes that leave, then for failure
/// domains, and last for an even load. A shard and a node have one move at a time. Pure and deterministic.
/// </summary>
public sealed class ShardPlanner
{
    private readonly ShardRules _rules;
    private readonly IReadOnlyList<ShardGroup> _groups;
    private readonly HostTable _hosts;
    private readonly SortedDictionary<int, ShardMove> _moves = [];
    private readonly List<ShardMove> _blocked = [];

    private ShardPlanner(ShardRules rules, IReadOnlyList<ShardGroup> groups)
    {
        (_rules, _groups, _hosts) = (rules, groups, new HostTable(rules.Hosts));
        foreach (HostSlot member in _hosts.Of(groups.SelectMany(group => group.Members)))
        {
            member.AddLoad(1);
        }
    }

    private IEnumerable<int> Resting =>
        Enumerable.Range(0, _groups.Count).Where(shard => _groups[shard].IsLed && !_moves.ContainsKey(shard));

    /// <param name="running">The moves of the last plan. Those that are unfinished and still right stay.</param>
    public static ShardPlan Next(ShardRules rules, IReadOnlyList<ShardGroup> groups, IEnumerable<ShardMove> running)
    {
        var planner = new ShardPlanner(rules, groups);
        foreach (ShardMove move in running.Where(planner.Continues))
        {
            planner.Take(move);
        }

        foreach (int shard in planner.Resting.OrderBy(shard => groups[shard].InSync.Count))
        {
            planner.Repair(shard);
        }

        planner.Improve();
        bool isSettled = planner._moves.Count + planner._blocked.Count == 0 && groups.All(planner.IsAtRest);
        return new ShardPlan([.. planner._moves.Values], planner._blocked, isSettled);
    }

    private static HostSlot[] Without(HostSlot[] members, HostSlot one) => Array.FindAll(members, each => each != one);

    private int WantedFor(int shard) => shard == 0 ? _rules.SystemReplicas : _rules.Replicas;

    private bool IsAtRest(ShardGroup group) => group.IsLed && _hosts.Of(group.Members)
        .All(member => member.Host.Stays && (group.InSync.Contains(member.Node) || !member.Host.Accepts));

    private bool Continues(ShardMove move)
    {
        ShardGroup group = _groups[move.Shard];
        if (!group.IsLed)
        {
            return true;
        }

        if (move.To is { } to && !group.InSync.Contains(to))
        {
            // A copy for the balance gives way to a repair.
            bool isOvertaken = move.From is { } source && _hosts[source].Host.Stays
                && !group.Members.All(member => _hosts[member].Host.Stays);
            return _hosts[to].Host.Stays && !isOvertaken;
        }

        return move.From is { } from && Spare(move.Shard).Contains(_hosts[from]);
    }

    private void Take(ShardMove move)
    {
        ShardGroup group = _groups[move.Shard];
        _moves[move.Shard] = move;
        if (move.From is { } from)
        {
            // A lost node does no work, so all its shards may move at once.
            _hosts[from].IsBusy |= group.InSync.Contains(from);
            _hosts[from].AddLoad(-1);
        }

        if (move.To is { } to)
        {
            _hosts[to].IsBusy |= group.IsLed;
            _hosts[to].AddLoad(group.Members.Contains(to) ? 0 : 1);
        }
    }

    private void Begin(int shard, HostSlot? from, HostSlot? to)
    {
        if (from?.IsBusy != true && to?.IsBusy != true)
        {
            Take(new ShardMove(shard, from?.Node, to?.Node));
        }
    }

    private void Repair(int shard)
    {
        ShardGroup group = _groups[shard];
        HostSlot[] members = _hosts.Of(group.Members);
        if (Spare(shard).FirstOrDefault() is { } surplus)
        {
            Begin(shard, surplus, to: null);
        }
        else if (members.Length < WantedFor(shard) && FindGrowth(group, members) is { } added)
        {
            Begin(shard, from: null, added);
        }
        else if (members.Where(member => !member.Host.Stays)
            .OrderBy(member => (group.InSync.Contains(member.Node), member.IsBusy)).FirstOrDefault() is { } leaving)
        {
            HostSlot[] rest = Without(members, leaving);
            if (FindBest(members, rest) is not { } to || (SurvivesMachine(members) && !SurvivesMachine([.. rest, to])))
            {
                _blocked.Add(new ShardMove(shard, leaving.Node, To: null));
            }
            else if (members.Length <= WantedFor(shard) && MayAdd(group, members, to))
            {
                Begin(shard, leaving, to);
            }
        }
        else if (members.Length < WantedFor(shard))
        {
            _blocked.Add(new ShardMove(shard, From: null, To: null));
        }
    }

    /// <summary>An even number tolerates no more than the odd one below it, so the next odd one must fit.</summary>
    private HostSlot? FindGrowth(ShardGroup group, HostSlot[] members)
    {
        HostSlot[] grown = members;
        do
        {
            if (FindBest(grown, grown) is not { } next)
            {
                return null;
            }

            grown = [.. grown, next];
        }
        while (grown.Length % 2 == 0);

        HostSlot first = grown[members.Length];
        return (SurvivesMachine(grown) || !SurvivesMachine(members)) && MayAdd(group, members, first) ? first : null;
    }

    /// <summary>Members change singly, so 1+1+1 passes 2+1+1. That step waits until nothing else is wrong.</summary>
    private static bool MayAdd(ShardGroup group, HostSlot[] members, HostSlot added) =>
        SurvivesMachine([.. members, added]) || !SurvivesMachine(members)
        || members.All(member => !member.Host.Stays || group.InSync.Contains(member.Node));

    /// <summary>The members that may leave a group with too many, the best choice first.</summary>
    private IEnumerable<HostSlot> Spare(int shard)
    {
        HostSlot[] members = _hosts.Of(_groups[shard].Members);
        HostSlot[] inSync = _hosts.Of(_groups[shard].InSync);
        if (members.Length <= WantedFor(shard))
        {
            return [];
        }

        bool canSurvive = members.Any(member => SurvivesMachine(Without(members, member)));
        return members.Where(member => IsSafe(member)
                && (!canSurvive || IsLost(member) || SurvivesMachine(Without(members, member))))
            .OrderBy(member => (member.Host.Stays, -member.CostBeside(members), inSync.Contains(member)))
            .ThenBy(member => (-member.Machine.Load, -member.Load, member.IsBusy));

        bool IsLost(HostSlot member) => !member.Host.Stays && !inSync.Contains(member);

        // While a replica is behind, none that is in sync leaves.
        bool IsSafe(HostSlot member) => inSync.Length == members.Length || !inSync.Contains(member);
    }

    /// <param name="rest">The members beside which the host would stay.</param>
    /// <param name="shunned">The machines that may get no replica.</param>
    private HostSlot? FindBest(HostSlot[] members, HostSlot[] rest, params HostDomain[] shunned)
    {
        HostDomain? relieved = members.Except(rest).FirstOrDefault()?.Machine;
        return _hosts.Staying
            .Where(host => host.Host.Accepts && !members.Contains(host) && !shunned.Contains(host.Machine))
            .MinBy(host => (host.CostBeside(rest), LoadOf(host.Machine), host.Load, host.IsBusy));

        int LoadOf(HostDomain machine) => machine.Load - (machine == relieved ? 1 : 0);
    }

    /// <summary>Each move lowers a shard's cost, or else evens out machines, or else disks. So moves end.</summary>
    private void Improve()
    {
        var replicas = Resting
            .Where(shard => _groups[shard].IsWhole && IsAtRest(_groups[shard]))
            .Where(shard => _groups[shard].Members.Count == WantedFor(shard))
            .SelectMany(shard => _hosts.Of(_groups[shard].Members), (shard, from) => (Shard: shard, From: from))
            .OrderBy(replica => (-replica.From.Machine.Load, -replica.From.Load));
        double mean = _hosts.Staying.Select(host => host.Machine).Distinct().Average(one => (int?)one.Load) ?? 0;
        foreach (var (shard, from) in replicas.Where(one => !one.From.IsBusy && !_moves.ContainsKey(one.Shard)))
        {
            if (from.Machine.Load < mean && _moves.Count > 0)
            {
                // A machine that is still being filled gives nothing away.
                continue;
            }

            HostSlot[] members = _hosts.Of(_groups[shard].Members);
            HostSlot[] rest = Without(members, from);

            // No optional move passes a state that depends on one machine.
            HostDomain[] crowded = [.. members
                .Where(one => SurvivesMachine(members) && !SurvivesMachine([.. members, one]))
                .Select(one => one.Machine)];
            if (FindBest(members, rest, crowded) is not { } to)
            {
                continue;
            }

            long gain = from.CostBeside(rest) - to.CostBeside(rest);
            int gap = from.Machine == to.Machine ? 1 : from.Machine.Load - to.Machine.Load;
            bool evens = gap > 1 || (gap == 1 && from.Load - to.Load > 1);

            // Shard 0 stays where clients look for it.
            if (gain > 0 || (gain == 0 && evens && shard != 0))
            {
                Begin(shard, from, to);
            }
        }
    }
}

/// <param name="Blocked">The moves that are needed and have no target.</param>
/// <param name="IsSettled">See <see cref="ShardPlacement.IsSettled"/>.</param>
public sealed record ShardPlan(IReadOnlyList<ShardMove> Moves, IReadOnlyList<ShardMove> Blocked, bool IsSettled);
