using Ambry.Log;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// A node log record that holds Raft entries: its position and, while cached, its payloads. Thread safe.
/// </summary>
internal sealed class GroupRecord(long lsn, LogPosition position, int payloadBytes)
{
    private volatile byte[]? _payload;

    public long Lsn { get; } = lsn;

    public LogPosition Position { get; } = position;

    public int PayloadBytes { get; } = payloadBytes;

    /// <summary>The concatenated payloads; null if they are not cached.</summary>
    public byte[]? Payload
    {
        get => _payload;
        set => _payload = value;
    }
}

/// <summary>The in-memory form of a Raft entry: its term and the location of its payload.</summary>
internal readonly record struct RaftLogSlot(GroupRecord Record, long Term, int Offset, int Length, byte Kind);
