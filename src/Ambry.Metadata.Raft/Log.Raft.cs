using Ambry.Metadata.Placement;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft;

/// <content>Raft groups; ids 5100 to 5199.</content>
internal static partial class Log
{
    [LoggerMessage(5100, LogLevel.Information, "Metadata shard {Shard} is led by {Leader} in term {Term}.")]
    public static partial void LeaderChanged(ILogger logger, int shard, string leader, long term);

    [LoggerMessage(5101, LogLevel.Information, "Metadata shard {Shard} has the members {Members}.")]
    public static partial void MembersChanged(ILogger logger, int shard, string members);

    [LoggerMessage(5102, LogLevel.Information, "Metadata shard {Shard} took the state at index {Index} from {Source}.")]
    public static partial void Installed(ILogger logger, int shard, long index, string source);

    [LoggerMessage(5103, LogLevel.Warning, "Metadata shard {Shard}: its Raft group stopped and is restarted.")]
    public static partial void RaftRestarting(ILogger logger, int shard);

    [LoggerMessage(5104, LogLevel.Debug, "Metadata shard {Shard}: stopping its Raft group failed.")]
    public static partial void RaftStopFailed(ILogger logger, Exception cause, int shard);

    [LoggerMessage(5105, LogLevel.Debug, "Metadata shard {Shard}: a round of replication failed.")]
    public static partial void RoundFailed(ILogger logger, Exception cause, int shard);

    [LoggerMessage(5106, LogLevel.Debug, "Metadata shard {Shard}: could not confirm leadership; a read is refused.")]
    public static partial void BarrierFailed(ILogger logger, Exception cause, int shard);

    [LoggerMessage(5107, LogLevel.Information, "Metadata shard {Shard}: the leadership transfer failed.")]
    public static partial void ResignFailed(ILogger logger, Exception cause, int shard);

    [LoggerMessage(5108, LogLevel.Warning, "Metadata shard {Shard}: member {Member} could not be added or removed.")]
    public static partial void MemberChangeFailed(ILogger logger, Exception cause, int shard, string member);

    [LoggerMessage(5109, LogLevel.Debug, "Metadata shard {Shard}: a proposal failed.")]
    public static partial void ProposalFailed(ILogger logger, Exception cause, int shard);

    [LoggerMessage(
        5110, LogLevel.Information, "Member {Self} of the metadata store opened in {Folder}: {Shards} shards.")]
    public static partial void MemberOpened(ILogger logger, string self, string folder, int shards);

    [LoggerMessage(5111, LogLevel.Error, "Metadata shard {Shard} could not take part in its Raft group.")]
    public static partial void RaftStartFailed(ILogger logger, Exception cause, int shard);

    [LoggerMessage(5112, LogLevel.Warning, "Supervision of the Raft groups failed; it is tried again.")]
    public static partial void SupervisionFailed(ILogger logger, Exception cause);

    [LoggerMessage(5113, LogLevel.Information, "Leads {Leading} shards of {Shards}: hands over shard {Shard}.")]
    public static partial void Balancing(ILogger logger, int leading, int shards, int shard);

    [LoggerMessage(
        5114,
        LogLevel.Information,
        "Member {Self} of the metadata store is new: it begins when all the first members answer that they are too.")]
    public static partial void WaitingForFirstMembers(ILogger logger, string self);

    [LoggerMessage(
        5115,
        LogLevel.Warning,
        "The other members of the metadata store have data and {Self} has none: it votes again when it has caught up.")]
    public static partial void BecameLearner(ILogger logger, string self);

    [LoggerMessage(5116, LogLevel.Information, "Metadata shard {Shard}: this member has caught up, and votes.")]
    public static partial void BecameVoter(ILogger logger, int shard);

    [LoggerMessage(
        5117,
        LogLevel.Warning,
        "Metadata shard {Shard}: the copy on this disk cannot be used; it is fetched anew from another member, and "
        + "this one votes meanwhile.")]
    public static partial void Recovering(ILogger logger, int shard);

    [LoggerMessage(5118, LogLevel.Information, "Metadata shard {Shard}: fetched anew, at index {Index}; all is well.")]
    public static partial void Recovered(ILogger logger, int shard, long index);

    [LoggerMessage(5140, LogLevel.Warning, "Metadata shard {Shard}: the leader of term {Term} steps down: {Cause}.")]
    public static partial void Deposed(ILogger logger, int shard, long term, string cause);

    [LoggerMessage(
        5141,
        LogLevel.Information,
        "Metadata shard {Shard}: the leader of term {Term} steps down as planned: {Cause}.")]
    public static partial void Resigned(ILogger logger, int shard, long term, string cause);

    [LoggerMessage(5160, LogLevel.Information, "Metadata shard {Shard}: {Node} is no member, and deleted its copy.")]
    public static partial void CopyDeleted(ILogger logger, int shard, DataNodeId node);

    [LoggerMessage(5161, LogLevel.Information, "The metadata store {Move}.")]
    public static partial void MoveBegun(ILogger logger, ShardMove move);

    [LoggerMessage(5162, LogLevel.Warning, "Metadata shard {Shard} does not move: {Cause}")]
    public static partial void MoveRefused(ILogger logger, int shard, string cause);

    [LoggerMessage(5163, LogLevel.Warning, "The metadata replica {Node} takes no changes, because a restore reads it.")]
    public static partial void Frozen(ILogger logger, DataNodeId node);
}
