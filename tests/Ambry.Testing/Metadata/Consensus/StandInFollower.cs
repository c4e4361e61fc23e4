using Ambry.Metadata.Raft.Groups;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Testing.Metadata.Consensus;

/// <summary>
/// A leader's view of one follower. It sends from inside a read of the log, as DotNext does, so the product's leases,
/// patience and snapshots take part. One caller at a time.
/// </summary>
internal sealed class StandInFollower(RaftGroupSetup setup, RaftLogState log, StandInPeer peer, long term)
    : ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>
{
    private long _next = log.LastEntryIndex + 1;
    private long _previousTerm;
    private StandInMessage? _answer;

    /// <summary>The last entry that its latest answer has confirmed; 0 if that request failed.</summary>
    public long Matched { get; private set; }

    /// <summary>The last forced round that it has finished.</summary>
    public long Round { get; set; }

    /// <summary>Sends the next entries, a heartbeat or a snapshot. Returns null if no answer came.</summary>
    /// <exception cref="DotNext.Net.Cluster.MemberUnavailableException">The leader must step down.</exception>
    public async ValueTask<StandInMessage?> SendAsync(CancellationToken token)
    {
        (_answer, _previousTerm) = (null, log.Log.TermAt(_next - 1) ?? 0);
        await ((IAuditTrail<IRaftLogEntry>)log).ReadAsync(this, _next, log.LastEntryIndex, token);
        Matched = _answer is null ? 0 : Matched;
        return _answer;
    }

    public async ValueTask<Result<ReplicationStatus>> ReadAsync<TEntry, TList>(
        TList entries, long? snapshotIndex, CancellationToken token)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        List<(long, byte, byte[])> copies = [];
        foreach (TEntry entry in entries)
        {
            byte kind = entry.IsConfiguration ? RaftLogKinds.Configuration : RaftLogKinds.Batch;
            copies.Add((entry.Term, kind, await entry.ToByteArrayAsync(null, token)));
        }

        StandInKind sent = snapshotIndex is null ? StandInKind.Entries : StandInKind.Snapshot;
        var request = new StandInMessage(sent, setup.Self, term, snapshotIndex ?? _next - 1, _previousTerm)
        {
            Committed = log.LastCommittedEntryIndex,
            Entries = copies,
        };
        StandInMessage answer = _answer = await peer.CallAsync(request, token);
        bool isAccepted = answer.Kind == StandInKind.Accepted;
        Matched = isAccepted && snapshotIndex is null ? _next - 1 + copies.Count : 0;
        _next = snapshotIndex is not null ? Math.Min(answer.Index, log.LastEntryIndex) + 1
            : isAccepted ? Matched + 1
            : Math.Max(1, Math.Min(_next - 1, answer.Index + 1));
        return new Result<ReplicationStatus>
        {
            Term = answer.Term,
            Value = new ReplicationStatus
            {
                Result = isAccepted ? HeartbeatResult.Replicated : HeartbeatResult.Rejected,
                LastIndex = answer.Index,
            },
        };
    }
}
