namespace Ambry.Store.Compaction;

/// <summary>Chooses the segments worth compacting. A pure function of the statistics.</summary>
public interface ICompactionPolicy
{
    /// <summary>Returns null if no compaction is needed.</summary>
    CompactionRange? Choose(StoreStatistics statistics);
}
