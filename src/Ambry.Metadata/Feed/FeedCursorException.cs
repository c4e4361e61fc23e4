namespace Ambry.Metadata.Feed;

/// <summary>
/// The feed cannot continue a cursor. The consumer keeps <see cref="Fresh"/>, then lists what it needs, then reads on.
/// </summary>
public sealed class FeedCursorException(CursorFault fault, FeedCursor fresh) : Exception(fault == CursorFault.Expired
    ? "The feed no longer has all changes after the cursor."
    : "The cursor belongs to another store, or to a state that a restore has undone.")
{
    public CursorFault Fault => fault;

    /// <summary>CursorExpired or CursorDiverged.</summary>
    public string Code => $"Cursor{fault}";

    /// <summary>The present end of the feed.</summary>
    public FeedCursor Fresh => fresh;
}
