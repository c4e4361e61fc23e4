namespace Ambry.Objects.Undo;

/// <summary>The state of an erased object's blob.</summary>
public enum ErasedContent
{
    /// <summary>It is deleted and past its retention, so a hard delete overwrites it.</summary>
    Gone,

    /// <summary>Another object or row references it.</summary>
    Live,

    /// <summary>It was deleted with a retention, as happens while undo is paused.</summary>
    Retained,
    Unknown,
}
