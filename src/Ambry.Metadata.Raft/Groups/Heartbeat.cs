using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// A leader's replication request, with or without entries. The consensus library does not expose its target. The
/// connection records the target instead, because the request is written in the asynchronous flow that created it.
/// </summary>
internal sealed class Heartbeat
{
    private static readonly AsyncLocal<Heartbeat?> Current = new();

    private Heartbeat(long? term, LeaseInstant asked) => (Term, Asked) = (term, asked);

    /// <summary>The term in which the sender was elected; null if it was not.</summary>
    public long? Term { get; }

    /// <summary>An instant before the request was sent.</summary>
    public LeaseInstant Asked { get; }

    /// <summary>The recipient; null if the request was not sent.</summary>
    public DataNodeId? Member { get; private set; }

    /// <summary>Starts a heartbeat that covers all later sends of the calling asynchronous method.</summary>
    public static Heartbeat Begin(long? term, LeaseInstant asked) => Current.Value = new Heartbeat(term, asked);

    /// <summary>Records the member that the current flow sends to.</summary>
    public static void NoteSending(DataNodeId member)
    {
        if (Current.Value is { } heartbeat)
        {
            heartbeat.Member = member;
        }
    }
}
