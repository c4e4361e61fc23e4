using Ambry.Faults.Targets;

namespace Ambry.Faults.Plans;

/// <summary>
/// Derives a fault sequence from a seed. It stays within the cluster's guarantees: only one node at a time loses data,
/// or as many disks as the parity, while other faults may affect several nodes. Pure.
/// </summary>
internal static class FaultPlan
{
    private const int QuiescenceMillisecondsMin = 2_000;
    private const int QuiescenceMillisecondsMax = 8_000;
    private const int LengthMillisecondsMin = 500;
    private const int LengthMillisecondsMax = 15_000;

    /// <summary>One step in this many affects several nodes of a role at once.</summary>
    private const int TogetherEvery = 6;

    /// <summary>An infinite sequence of steps, determined by the seed and the nodes.</summary>
    /// <exception cref="ArgumentException">No node supports any of the faults.</exception>
    public static IEnumerable<FaultStep> Create(
        int seed, IReadOnlyList<TargetNode> nodes, IReadOnlyCollection<FaultKind> kinds)
    {
        FaultKind[] possible =
            [.. FaultKinds.All.Where(kind => kinds.Contains(kind) && nodes.Any(node => node.Faults.Contains(kind)))];
        return possible.Length == 0
            ? throw new ArgumentException("No node can have any of these faults.", nameof(kinds))
            : Generate(new Random(seed), nodes, possible);
    }

    private static IEnumerable<FaultStep> Generate(
        Random random, IReadOnlyList<TargetNode> nodes, FaultKind[] kinds)
    {
        for (int number = 1; ; number++)
        {
            FaultKind kind = kinds[random.Next(kinds.Length)];
            TargetNode[] able = [.. nodes.Where(node => node.Faults.Contains(kind))];
            TargetNode first = able[random.Next(able.Length)];
            string[] struck = [first.Name];
            if (first.StruckTogetherMax is not null || (random.Next(TogetherEvery) == 0 && kind != FaultKind.Replace))
            {
                TargetNode[] alike = [.. able.Where(node => node.Role == first.Role)];
                random.Shuffle(alike);
                int most = first.StruckTogetherMax ?? alike.Length;
                struck = [.. alike.Take(random.Next(1, most + 1)).Select(node => node.Name).Order()];
            }

            yield return new FaultStep(
                number,
                kind,
                struck,
                TimeSpan.FromMilliseconds(random.Next(QuiescenceMillisecondsMin, QuiescenceMillisecondsMax)),
                TimeSpan.FromMilliseconds(random.Next(LengthMillisecondsMin, LengthMillisecondsMax)));
        }
    }
}
