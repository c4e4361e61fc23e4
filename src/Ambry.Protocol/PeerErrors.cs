namespace Ambry.Protocol;

/// <summary>The forms in which a store's result leaves its node. Pure.</summary>
public static class PeerErrors
{
    /// <summary>The values that a peer can send.</summary>
    public static IReadOnlyList<PeerError> OnWire { get; } =
        [.. Enum.GetValues<PeerError>().Where(error => error.ToWire() == error)];

    /// <summary>Replaces the details that only the node acts on by codes that every release knows.</summary>
    public static PeerError ToWire(this PeerError error) => error switch
    {
        // The disk has no fault: reads go on, and other partitions may have room.
        PeerError.Full => PeerError.PartitionReadOnly,
        PeerError.TooLarge => PeerError.BadRequest,

        // The caller can try another replica or retry later. Disk monitoring decides whether the disk has failed.
        PeerError.Unreadable => PeerError.TemporarilyDisabled,
        _ => error,
    };

    /// <summary>The spelling in the store's metrics and in compaction reports.</summary>
    public static string ToStoreLabel(this PeerError error) => error switch
    {
        PeerError.PartitionReadOnly => "ReadOnly",
        PeerError.ReplicaUnavailable => "Unavailable",
        _ => error.ToString(),
    };
}
