namespace Ambry.Store.Compaction;

/// <summary>
/// Once half the capacity is used (the threshold of LinkedIn's Ambry), chooses all sealed segments from the first one
/// with garbage. Rounds are fewer and larger. A round that would free no segment is skipped, or it would repeat
/// forever.
/// </summary>
public sealed class CompactAllPolicy : ICompactionPolicy
{
    /// <summary>The threshold of LinkedIn's Ambry. Below it, space is not scarce.</summary>
    public const double UsedShareMin = 0.5;

    public CompactionRange? Choose(StoreStatistics statistics)
    {
        if (statistics.UsedBytes < statistics.CapacityBytes * UsedShareMin)
        {
            return null;
        }

        // An excluded segment or the tail ends a run, because segments must stay in LSN order.
        IReadOnlyList<SegmentUse> segments = statistics.Segments;
        for (int first = 0; first < segments.Count; first++)
        {
            if (!segments[first].CanBeCompacted || segments[first].ValidBytes >= segments[first].UsedBytes)
            {
                continue;
            }

            var run = new SegmentRun(statistics.SegmentBytes, statistics.TargetsAreWhole);
            int last = first;
            for (; last < segments.Count && segments[last].CanBeCompacted; last++)
            {
                run = run.With(segments[last]);
            }

            if (run.FreedBytes >= statistics.SegmentBytes)
            {
                return new CompactionRange(segments[first].FirstLsn, segments[last - 1].LastLsn);
            }

            first = last;
        }

        return null;
    }
}
