namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Expected outcomes of reading a snapshot on another member. On the wire: numbers stay.</summary>
internal enum SnapshotError : byte
{
    None = 0,

    /// <summary>The node has no state of the shard.</summary>
    NotHere = 1,

    /// <summary>As many snapshots as may be are being read.</summary>
    Busy = 2,

    /// <summary>The session is not known any more: begin anew.</summary>
    Gone = 3,

    /// <summary>What is stored there is damaged: ask another member.</summary>
    Damaged = 4,

    /// <summary>The node does not answer, or cannot now; try again.</summary>
    Unavailable = 5,

    /// <summary>The request is not understood.</summary>
    BadRequest = 6,

    /// <summary>The node cannot make sure that it has everything that was answered: ask another member.</summary>
    NotCurrent = 7,
}
