using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Server;

/// <summary>Decision tables for a replica's lifecycle state and the operations allowed in it. Pure.</summary>
internal static class ReplicaLifeCycle
{
    /// <summary>
    /// The state of a replica. Precedence: removed, error, not running, the requested state, catching up.
    /// </summary>
    public static ReplicaState StateOf(in ReplicaFacts facts) => facts switch
    {
        { IsRemoved: true } => ReplicaState.Dropped,
        { IsDefect: true } or { Request: ReplicaState.Error } or { Store: StoreState.Quarantined } =>
            ReplicaState.Error,
        { Request: ReplicaState.Dropped } => ReplicaState.Dropped,
        { Store: not StoreState.Running } or { IsStopped: true } or { Request: ReplicaState.Offline } =>
            ReplicaState.Offline,
        { Request: ReplicaState.Inactive } => ReplicaState.Inactive,
        { IsBehind: true } => ReplicaState.Bootstrap,
        { IsFirst: true } => ReplicaState.Leader,
        _ => ReplicaState.Standby,
    };

    /// <summary>Returns the error for an operation that a running replica's state forbids, or None.</summary>
    public static PeerError Check(ReplicaState state, ReplicaOperation operation)
    {
        if (ReplicaEligibility.Allows(state, operation)
            || (operation == ReplicaOperation.Get && ReplicaEligibility.AllowsLastResortGet(state)))
        {
            return PeerError.None;
        }

        // These two states are healthy, so callers must not count a failure.
        return state is ReplicaState.Bootstrap or ReplicaState.Inactive
            ? PeerError.TemporarilyDisabled
            : PeerError.ReplicaUnavailable;
    }

    /// <summary>
    /// Only an in-sync replica may vote "not found", "deleted" or "expired". One that is catching up may not yet have
    /// pulled the blob, an undelete or a TTL update.
    /// </summary>
    public static PeerError Vote(ReplicaState state, PeerError error) =>
        error is PeerError.NotFound or PeerError.Deleted or PeerError.Expired
            && !ReplicaEligibility.MayVoteNotFound(state)
            ? PeerError.NotLevel
            : error;

    /// <summary>
    /// The vote of a replica that has applied a delete or undelete. One that is not in sync does not count towards a
    /// quorum: it may have changed an earlier life version, which a record not yet pulled overrides.
    /// </summary>
    /// <param name="state">The replica's state before the change.</param>
    public static PeerError VoteChange(ReplicaState state, ReplicaOperation operation, PeerError error) =>
        operation is ReplicaOperation.Delete or ReplicaOperation.Undelete
            && error is PeerError.None or PeerError.Deleted or PeerError.NotDeleted
            && !ReplicaEligibility.MayVoteNotFound(state)
            ? PeerError.NotLevel
            : error;

    /// <summary>
    /// Whether a newly requested state leaves the replica behind, because it got no new blobs while leaving.
    /// </summary>
    public static bool FallsBehind(ReplicaState before, ReplicaState request) =>
        before == ReplicaState.Inactive
        && request is ReplicaState.Standby or ReplicaState.Leader or ReplicaState.Bootstrap;

    /// <summary>
    /// Whether a removed replica's data may be deleted: only if the operator had marked it as leaving and its peers
    /// have all its data.
    /// </summary>
    public static bool MayDelete(ReplicaState before, bool isDrained) =>
        before == ReplicaState.Inactive && isDrained;
}
