using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft;

/// <summary>Log messages of metadata requests between nodes, ids 5200 to 5299.</summary>
internal static partial class Log
{
    [LoggerMessage(
        5200,
        LogLevel.Information,
        "Metadata store of {Shards} shards reached through {Members} members.")]
    public static partial void ClusterOpened(ILogger logger, int shards, int members);

    [LoggerMessage(
        5201,
        LogLevel.Warning,
        "Waiting for the metadata store since {Seconds:0} s: {Reason}. Asked: {Members}")]
    public static partial void ClusterAwaited(ILogger logger, double seconds, string reason, string members);

    [LoggerMessage(5202, LogLevel.Information, "No longer following the metadata store.")]
    public static partial void ClusterClosed(ILogger logger);

    [LoggerMessage(
        5203,
        LogLevel.Error,
        "{Member} has a metadata store of {Shards} shards, not of {Expected}: it belongs to another cluster and is "
        + "not asked.")]
    public static partial void OtherCluster(ILogger logger, DataNodeId member, int shards, int expected);

    [LoggerMessage(5210, LogLevel.Information, "Metadata shard {Shard} is led by {Leader}.")]
    public static partial void LeaderLearnt(ILogger logger, int shard, DataNodeId leader);

    [LoggerMessage(5211, LogLevel.Debug, "{Member} does not answer for the metadata store: {Error}.")]
    public static partial void MemberSilent(ILogger logger, DataNodeId member, PeerError error);

    [LoggerMessage(5212, LogLevel.Error, "{Member} sent an invalid metadata response.")]
    public static partial void NotAnAnswer(ILogger logger, DataNodeId member);

    [LoggerMessage(
        5213, LogLevel.Warning, "A round of asking the members of the metadata store failed; it is tried again.")]
    public static partial void PollFailed(ILogger logger, Exception cause);

    [LoggerMessage(5220, LogLevel.Warning, "Following the system shard failed; it is tried again.")]
    public static partial void WatchFailed(ILogger logger, Exception cause);

    [LoggerMessage(
        5221,
        LogLevel.Warning,
        "The system shard has not answered for {Seconds:0} s: buckets and access keys may have changed since, so "
        + "requests wait for it, and fail.")]
    public static partial void WatchStale(ILogger logger, double seconds);

    [LoggerMessage(5222, LogLevel.Information, "The system shard answers again.")]
    public static partial void WatchFresh(ILogger logger);

    [LoggerMessage(5223, LogLevel.Information, "Buckets were read anew, as of position {Position}.")]
    public static partial void SystemRead(ILogger logger, ulong position);

    [LoggerMessage(
        5231,
        LogLevel.Error,
        "A command for shard {Shard} was refused: this member does not know it. Upgrade the members of the metadata "
        + "store before the gateways.")]
    public static partial void UnknownCommand(ILogger logger, int shard);

    [LoggerMessage(5230, LogLevel.Error, "A request to the metadata store failed: {Kind}.")]
    public static partial void MetadataRequestFailed(ILogger logger, Exception cause, string kind);

    [LoggerMessage(5240, LogLevel.Information, "Metadata shard {Shard}: {Member} was {Change}.")]
    public static partial void MemberChanged(ILogger logger, int shard, DataNodeId member, string change);
}
