using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>One follower's part of a leader's replication round. Stateless.</summary>
internal static class FollowerRound
{
    /// <summary>
    /// Sends the entries up to the round's <paramref name="endIndex"/>. The library queues rounds for a slow follower.
    /// Those that can commit nothing are skipped, and a later one carries all their entries.
    /// </summary>
    public static async ValueTask<TResult> RunAsync<TResult>(
        RaftLogState log,
        IRaftLogHost host,
        ILogEntryConsumer<IRaftLogEntry, TResult> follower,
        long startIndex,
        long endIndex,
        CancellationToken token)
    {
        if (endIndex <= log.LastCommittedEntryIndex && endIndex < log.LastEntryIndex)
        {
            return DotNextInternals.NoAnswer<TResult>();
        }

        try
        {
            return await log.ReadAsync(follower, startIndex, endIndex, token).ConfigureAwait(false);
        }
        catch (MemberUnavailableException failure)
        {
            if (!await host.ToleratesAsync(failure, token).ConfigureAwait(false))
            {
                throw;
            }

            return DotNextInternals.NoAnswer<TResult>();
        }
    }
}
