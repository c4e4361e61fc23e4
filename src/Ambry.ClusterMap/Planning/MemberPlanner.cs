using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Chooses the next change of the metadata store's members. Pure and deterministic. A successor joins before a replaced
/// node leaves. A disk set on three or more machines keeps one member on each of three, or of five from five on.
/// </summary>
public static class MemberPlanner
{
    /// <summary>Whether <see cref="Next"/> can return a change.</summary>
    public static bool HasWork(ClusterLayout layout) =>
        IsSpread(layout) || ReplacementPlanner.InProgress(layout).Count > 0;

    /// <summary>Returns null if the members are as they should be, or no candidate answers.</summary>
    /// <param name="groups">One for each shard. An interrupted change leaves them with different members.</param>
    public static MemberChange? Next(
        ClusterLayout layout, ClusterCondition condition, IReadOnlyList<VotingGroup> groups)
    {
        DataNodeId[] members = [.. groups.SelectMany(group => group.Members).Distinct()];
        bool isSpread = IsSpread(layout);
        if (groups.Count == 0 || groups.Any(group => group.Members.Count == 0))
        {
            return null;
        }

        return isSpread ? Spread(layout, condition, members, IsComplete) : ReplacementPlanner.InProgress(layout)
            .Where(old => members.Contains(ClusterPlanner.IdOf(old)))
            .Select(old => IsComplete(old.ReplacedBy!.Value)
                ? new MemberChange(ClusterPlanner.IdOf(old), Joins: false)
                : new MemberChange(old.ReplacedBy.Value, Joins: true))
            .FirstOrDefault();

        bool IsComplete(DataNodeId node) => groups.All(group => group.Members.Contains(node));
    }

    /// <summary>Says why a replacement would leave fewer members; null if it would not.</summary>
    internal static string? FindLoss(
        ClusterLayout layout, Dictionary<DataNodeId, DataNodeId> successorOf, IReadOnlyCollection<DataNodeId> members)
    {
        // A repeated request finds its successor among the members.
        HashSet<DataNodeId> taken = [.. members];
        return IsSpread(layout) ? null : successorOf
            .Where(pair => members.Contains(pair.Key)
                && ClusterPlanner.FindNode(layout, pair.Key)?.ReplacedBy != pair.Value && !taken.Add(pair.Value))
            .Select(pair => $"node {pair.Value}: cannot hold a second metadata replica, that of {pair.Key}")
            .FirstOrDefault();
    }

    private static bool IsSpread(ClusterLayout layout) =>
        layout.HardwareLayout.DiskSet is not null && new NodeDomains(layout).SpansMachines;

    private static MemberChange? Spread(
        ClusterLayout layout, ClusterCondition condition, DataNodeId[] members, Func<DataNodeId, bool> isComplete)
    {
        var domains = new NodeDomains(layout);
        IReadOnlyList<DataNodeLayout> nodes = layout.HardwareLayout.Datacenters[0].DataNodes;
        HashSet<DataNodeId?> successors = [.. nodes.Select(node => node.ReplacedBy)];

        // Each machine's choice: its present member, else its first node.
        DataNodeId[] choices = [.. nodes.Where(node => node.TakesReplicas).Select(ClusterPlanner.IdOf)
            .GroupBy(domains.MachineOf)
            .OrderBy(machine => !machine.Any(members.Contains))
            .ThenBy(machine => !machine.Any(node => successors.Contains(node)))
            .Select(machine => machine.MinBy(node => (!isComplete(node), !members.Contains(node), node.Port)))];
        if (choices.Count(isComplete) < (choices.Length >= 5 ? 5 : 3))
        {
            return choices.Where(node => !isComplete(node) && condition.Find(node) is not null)
                .Select(node => new MemberChange(node, Joins: true)).FirstOrDefault();
        }

        // A member outside the map is an operator's addition.
        return members.Where(node => !choices.Contains(node) && ClusterPlanner.FindNode(layout, node) is not null)
            .Select(node => new MemberChange(node, Joins: false)).FirstOrDefault();
    }
}

/// <param name="Joins">False if the node leaves.</param>
public sealed record MemberChange(DataNodeId Node, bool Joins)
{
    public override string ToString() => $"{(Joins ? "adds" : "removes")} the metadata replica {Node}";
}
