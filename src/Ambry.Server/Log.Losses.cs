using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <content>Replicas and disks that lost data.</content>
internal static partial class Log
{
    [LoggerMessage(4580, LogLevel.Warning,
        "The replica of {Partition} on {MountPath} was rolled back: {Loss}. It catches up with its peers")]
    public static partial void ReplicaRolledBack(ILogger logger, PartitionId partition, string mountPath, string loss);

    [LoggerMessage(4581, LogLevel.Warning, "The operator replaced the disk at {MountPath}")]
    public static partial void DiskReplaced(ILogger logger, string mountPath);

    [LoggerMessage(4582, LogLevel.Warning,
        "The disk at {MountPath} is filling up, so it retains deleted objects for {Retention} instead of {Usual}")]
    public static partial void RetentionShortened(ILogger logger, string mountPath, TimeSpan retention, TimeSpan usual);

    [LoggerMessage(4590, LogLevel.Warning,
        "The replica of coded partition {Partition} on {MountPath} was rolled back, or is a full copy from before "
        + "a conversion. It keeps its content until enough peers are in sync to rebuild it. If they "
        + "wait for this replica themselves, take it offline until they are in sync")]
    public static partial void CodedReplicaOutrun(ILogger logger, PartitionId partition, string mountPath);
}
