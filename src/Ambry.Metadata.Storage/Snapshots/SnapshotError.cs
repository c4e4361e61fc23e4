namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Expected outcomes of reading a remote snapshot. The values are on the wire and never change.</summary>
internal enum SnapshotError : byte
{
    None = 0,

    /// <summary>The node has no state of the shard.</summary>
    NotHere = 1,

    /// <summary>The limit on concurrent snapshots is reached.</summary>
    Busy = 2,

    /// <summary>The session no longer exists; restart.</summary>
    Gone = 3,

    /// <summary>The node's data is damaged; try another member.</summary>
    Damaged = 4,

    /// <summary>The node is unresponsive or temporarily unavailable; retry.</summary>
    Unavailable = 5,

    /// <summary>The request is not understood.</summary>
    BadRequest = 6,

    /// <summary>The node cannot confirm that it has every acknowledged change; try another member.</summary>
    NotCurrent = 7,

    /// <summary>The snapshot waits for a flush; ask again with the session of this response.</summary>
    Flushing = 8,
}
