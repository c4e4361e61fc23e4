using Ambry.Log;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// A record with entries in the node log: where it is, and its payloads while they are in the cache. Thread safe.
/// </summary>
internal sealed class GroupRecord(long lsn, LogPosition position, int payloadBytes)
{
    private volatile byte[]? _payload;

    public long Lsn { get; } = lsn;

    public LogPosition Position { get; } = position;

    public int PayloadBytes { get; } = payloadBytes;

    /// <summary>All payloads, one behind the other; null when they have to be read.</summary>
    public byte[]? Payload
    {
        get => _payload;
        set => _payload = value;
    }
}

/// <summary>One entry of a group as memory keeps it: its term and where its payload is.</summary>
internal readonly record struct RaftLogSlot(GroupRecord Record, long Term, int Offset, int Length, byte Kind);
