namespace Ambry.Store.Compaction;

/// <summary>
/// Chooses the run of adjacent segments with the best cost-benefit ratio, as LinkedIn's Ambry does. The cost is the
/// run's valid bytes, and the benefit is the disk space freed.
/// </summary>
/// <param name="freedShareMin">The minimum that a run must free, in segments; one in LinkedIn's Ambry. It guarantees
/// that repeated compaction terminates.</param>
/// <param name="costMax">The most bytes copied per byte freed. With 4, garbage grows to a fifth of a store before it
/// justifies the disk wear. Ignored once the store is nearly full.</param>
public sealed class StatsBasedPolicy(double freedShareMin = 1, double costMax = 4) : ICompactionPolicy
{
    /// <summary>
    /// Longer runs are not considered: freeing one segment out of 64 copies 63. This bounds the work to 64 sums per
    /// segment.
    /// </summary>
    public const int RunSegmentsMax = 64;

    /// <summary>The usage at which a store is unsealed. Above it, space matters more than wear.</summary>
    public const double NearlyFull = 0.9;

    /// <summary>
    /// The policy for an operator's request for space: any compaction that frees at least an eighth of a segment.
    /// </summary>
    public static readonly StatsBasedPolicy Thorough = new(freedShareMin: 0.125, costMax: double.PositiveInfinity);

    public CompactionRange? Choose(StoreStatistics statistics)
    {
        IReadOnlyList<SegmentUse> segments = statistics.Segments;
        CompactionRange? best = null;
        SegmentRun bestRun = default;
        for (int first = 0; first < segments.Count; first++)
        {
            var run = new SegmentRun(statistics.SegmentBytes, statistics.TargetsAreWhole);
            int end = Math.Min(segments.Count, first + RunSegmentsMax);
            for (int last = first; last < end && segments[last].CanBeCompacted; last++)
            {
                run = run.With(segments[last]);
                if (IsWorthIt(run, statistics) && (best is null || run.IsBetterThan(bestRun)))
                {
                    best = new CompactionRange(segments[first].FirstLsn, segments[last].LastLsn);
                    bestRun = run;
                }
            }
        }

        return best;
    }

    private bool IsWorthIt(in SegmentRun run, StoreStatistics statistics)
    {
        bool isNearlyFull = statistics.UsedBytes >= statistics.CapacityBytes * NearlyFull;
        return run.FreedBytes >= statistics.SegmentBytes * freedShareMin
            && (isNearlyFull || run.ValidBytes <= run.FreedBytes * costMax);
    }
}
