using System.Reflection;
using System.Runtime.CompilerServices;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// The code that relies on undocumented behaviour of DotNext. <see cref="Heartbeat"/> makes one more assumption: the
/// library writes a replication request in the asynchronous flow that read its entries.
/// </summary>
internal static class DotNextInternals
{
    /// <summary>
    /// The package version that these assumptions hold for. A wrong one can lose committed entries, so a test fails for
    /// any other version. Check each member here against the library's source before raising it.
    /// </summary>
    public const string PinnedVersion = "6.12.2";

    /// <summary>
    /// The library's log interface has a setter that only its own classes can implement, so our log derives from the
    /// library's and inherits that one property. The base constructor must not run: it creates files and tasks.
    /// </summary>
    public static RaftLogState CreateLog()
    {
        var state = (RaftLogState)RuntimeHelpers.GetUninitializedObject(typeof(RaftLogState));
        GC.SuppressFinalize(state);
        return state;
    }

    /// <summary>The library replicates inside a log read, whose result is the follower's answer.</summary>
    public static bool IsAccepted<TResult>(TResult answer) => answer is Result<ReplicationStatus>
    {
        Value.Result: HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm
    };

    /// <summary>
    /// The library counts answers as if each follower had received the leader's whole log. A follower that was sent
    /// less must count for leadership but not for a commit, or two of five members could commit an entry.
    /// </summary>
    public static TResult ExcludeFromCommit<TResult>(TResult answer) =>
        answer is Result<ReplicationStatus> { Value.Result: HeartbeatResult.ReplicatedWithLeaderTerm } status
            ? AsReplicated<TResult>(status)
            : answer;

    /// <summary>
    /// A follower that rejects a snapshot without knowing a newer term has that state already. Reporting success makes
    /// the library send entries next.
    /// </summary>
    public static TResult CorrectSnapshotAnswer<TResult>(TResult answer, long term) =>
        answer is Result<ReplicationStatus> { Value.Result: HeartbeatResult.Rejected } status && status.Term <= term
            ? AsReplicated<TResult>(status)
            : ExcludeFromCommit(answer);

    /// <summary>Whether a log read with this result is a leader's request to a follower.</summary>
    public static bool IsReplication<TResult>() => typeof(TResult) == typeof(Result<ReplicationStatus>);

    /// <summary>
    /// The library's leader steps down after one round in which a majority of the requests throw. This answer counts
    /// for leadership but not for a commit, and is the only one that leaves the follower's next index unchanged.
    /// </summary>
    public static TResult NoAnswer<TResult>() => (TResult)(object)new Result<ReplicationStatus>
    {
        Term = 0,
        Value = new ReplicationStatus { Result = HeartbeatResult.UnsupportedVersion, LastIndex = 0 },
    };

    /// <summary>The library shows that it has stopped by itself only by throwing from this property.</summary>
    public static bool HasStopped(RaftCluster cluster)
    {
        try
        {
            _ = cluster.ConsensusToken;
            return false;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return true;
        }
    }

    /// <summary>
    /// Starts a follower whose first timeout is over. The library has no call for a campaign, but reads this field for
    /// each timer. It also refuses votes for that long after a heartbeat, so no request may arrive during this call. A
    /// heartbeat after it still prevents the campaign.
    /// </summary>
    public static async Task StartExpiredAsync(RaftCluster cluster, CancellationToken token)
    {
        FieldInfo timeout = typeof(RaftCluster<RaftClusterMember>)
            .GetField("electionTimeout", BindingFlags.Instance | BindingFlags.NonPublic)!;
        object usual = timeout.GetValue(cluster)!;
        timeout.SetValue(cluster, 0);
        try
        {
            await cluster.StartAsync(token).ConfigureAwait(false);
        }
        finally
        {
            timeout.SetValue(cluster, usual);
        }
    }

    private static TResult AsReplicated<TResult>(Result<ReplicationStatus> status) =>
        (TResult)(object)(status with { Value = status.Value with { Result = HeartbeatResult.Replicated } });
}
