using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// One replication request of a leader, with or without entries. The consensus library does not say which member a
/// request is for; the connection that it goes out by does, as it is written in the flow that made it.
/// </summary>
internal sealed class Heartbeat
{
    private static readonly AsyncLocal<Heartbeat?> Current = new();

    private Heartbeat(long? term, LeaseInstant asked) => (Term, Asked) = (term, asked);

    /// <summary>In which the sender was elected; null when it was not.</summary>
    public long? Term { get; }

    /// <summary>Before it was sent.</summary>
    public LeaseInstant Asked { get; }

    /// <summary>Whom it went to; null when it did not go out.</summary>
    public DataNodeId? Member { get; private set; }

    /// <summary>What the calling asynchronous method sends from here on belongs to it.</summary>
    public static Heartbeat Begin(long? term, LeaseInstant asked) => Current.Value = new Heartbeat(term, asked);

    /// <summary>The current flow sends something to a member.</summary>
    public static void NoteSending(DataNodeId member)
    {
        if (Current.Value is { } heartbeat)
        {
            heartbeat.Member = member;
        }
    }
}
