namespace Ambry.Store.Compaction;

/// <summary>One pass of the scrubber over a store. Immutable.</summary>
/// <param name="EndedAt">Null while the pass is running.</param>
/// <param name="LastLsn">The end of the pass: the newest record at its start.</param>
public sealed record ScrubPass(
    DateTimeOffset BeganAt, DateTimeOffset? EndedAt, long LastLsn, long Records, long Bytes, long Damaged)
{
    /// <summary>The pass has read the records up to this LSN.</summary>
    public long ReachedLsn { get; init; }
}
