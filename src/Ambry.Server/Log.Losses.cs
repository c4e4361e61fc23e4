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

    [LoggerMessage(4589, LogLevel.Warning,
        "The replica of {Partition} on {MountPath} is damaged. Its whole log is read to keep the intact records, and "
        + "replaced files move to the folder {Folder}")]
    public static partial void ReplicaSalvaged(ILogger logger, PartitionId partition, string mountPath, string folder);

    [LoggerMessage(4590, LogLevel.Warning,
        "The replica of coded partition {Partition} on {MountPath} was rolled back, or is a full copy from before "
        + "a conversion. It keeps its content until enough peers are in sync to rebuild it. If they "
        + "wait for this replica themselves, take it offline until they are in sync")]
    public static partial void CodedReplicaOutrun(ILogger logger, PartitionId partition, string mountPath);

    [LoggerMessage(4591, LogLevel.Warning,
        "The replica of {Partition} on {MountPath} serves without the records of {Peers}. It reports no blob as absent "
        + "until they answer or are replaced")]
    public static partial void ReplicaProvisional(
        ILogger logger, PartitionId partition, string mountPath, IReadOnlyList<DataNodeId> peers);

    [LoggerMessage(4592, LogLevel.Error,
        "The replica of {Partition} on {MountPath} has lost records, and too few of its peers are complete. Put the "
        + "files back, or start once with --accept-loss content")]
    public static partial void PartitionLost(ILogger logger, PartitionId partition, string mountPath);

    [LoggerMessage(4593, LogLevel.Warning,
        "The damaged replica of {Partition} on {MountPath} is rebuilt from its peers. Its files are {Fate}")]
    public static partial void RebuildBegan(ILogger logger, PartitionId partition, string mountPath, string fate);

    [LoggerMessage(4594, LogLevel.Error, "The rebuild of the replica of {Partition} on {MountPath} waits: {Obstacle}")]
    public static partial void RebuildWaits(ILogger logger, PartitionId partition, string mountPath, string obstacle);

    [LoggerMessage(4595, LogLevel.Warning,
        "{MountPath}/{Folder} may hold the last copy of a blob, and is kept. Delete it if 'ambryctl mapping verify' "
        + "finds nothing missing")]
    public static partial void DamagedFolderKept(ILogger logger, string mountPath, string folder);

    [LoggerMessage(4596, LogLevel.Information, "{MountPath}/{Folder} is no longer needed, and was deleted")]
    public static partial void DamagedFolderDeleted(ILogger logger, string mountPath, string folder);

    [LoggerMessage(4597, LogLevel.Debug, "{File} on {MountPath} was not updated")]
    public static partial void FileNotUpdated(ILogger logger, string file, string mountPath, Exception exception);
}
