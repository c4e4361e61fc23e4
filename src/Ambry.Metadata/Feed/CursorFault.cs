namespace Ambry.Metadata.Feed;

/// <summary>Why a shard cannot return the records after a position.</summary>
public enum CursorFault
{
    None,

    /// <summary>The position lies before the oldest record.</summary>
    Expired,

    /// <summary>The shard's history does not contain the position.</summary>
    Diverged,
}
