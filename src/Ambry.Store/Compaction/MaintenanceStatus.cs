namespace Ambry.Store.Compaction;

/// <summary>The results of a store's background work, for operators. Immutable.</summary>
/// <param name="Damaged">The most recently found damaged records, at most <see cref="DamagedMax"/>.</param>
/// <param name="DamagedTotal">How often a damaged record was found since the store was opened.</param>
/// <param name="ExcludedSegments">Log segments that a damaged header keeps from being compacted.</param>
/// <param name="Scrub">The current or last scrub pass; null before the first.</param>
/// <param name="LastCompactionAt">When a cycle was committed last; null before the first.</param>
public sealed record MaintenanceStatus(
    IReadOnlyList<DamagedRecord> Damaged,
    long DamagedTotal,
    IReadOnlyList<uint> ExcludedSegments,
    ScrubPass? Scrub,
    DateTimeOffset? LastCompactionAt)
{
    /// <summary>As many as an operator can examine. More damaged records quarantine the store anyway.</summary>
    public const int DamagedMax = 100;
}
