namespace Ambry.Store.Compaction;

/// <summary>
/// Chooses what <see cref="StatsBasedPolicy.Thorough"/> does, and then the small runs that are cheap to copy. An
/// emptied store would otherwise keep an eighth of a segment in each partition. Stateless.
/// </summary>
public sealed class ErasurePolicy : ICompactionPolicy
{
    private static readonly StatsBasedPolicy Small = new(freedShareMin: 1.0 / 512);

    public CompactionRange? Choose(StoreStatistics statistics) => StatsBasedPolicy.Thorough.Choose(statistics)
        ?? (statistics.UsedBytes < statistics.CapacityBytes * StatsBasedPolicy.NearlyFull
            ? Small.Choose(statistics)
            : null);
}
