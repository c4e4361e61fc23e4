using Microsoft.Extensions.Logging;

namespace Ambry.Host;

/// <summary>Log messages of a machine that forms or joins a cluster.</summary>
internal static partial class Log
{
    [LoggerMessage(8150, LogLevel.Warning, "The folders are empty, and the cluster is not there yet: {Waits}.")]
    public static partial void WaitsForMachines(ILogger logger, string waits);

    [LoggerMessage(8151, LogLevel.Warning, "All {Count} machines were empty, so this one created the cluster {Id}.")]
    public static partial void ClusterCreated(ILogger logger, int count, Guid id);

    [LoggerMessage(8152, LogLevel.Warning, "Joined the cluster {Id} through {Source}, with the nodes {Nodes}.")]
    public static partial void ClusterJoined(ILogger logger, Guid id, string source, string nodes);

    [LoggerMessage(8153, LogLevel.Warning, "{Address} asked to join the cluster, but has other root keys.")]
    public static partial void OtherRootKeys(ILogger logger, string address);

    [LoggerMessage(
        8154, LogLevel.Warning, "{Machine} is empty or outdated, and gets the cluster's map, secret and key ring.")]
    public static partial void SeedGiven(ILogger logger, string machine);

    [LoggerMessage(
        8155,
        LogLevel.Warning,
        "This machine is in the cluster map, without data. Run 'ambryctl cluster add {Machine}', or 'ambryctl cluster "
        + "replace OLD {Machine}'.")]
    public static partial void MachineAdmitted(ILogger logger, string machine);

    [LoggerMessage(8156, LogLevel.Warning, "This machine waits for another one to send an intact cluster map.")]
    public static partial void WaitsForMap(ILogger logger);

    [LoggerMessage(
        8157,
        LogLevel.Warning,
        "{Machine} has a restored metadata store. This machine follows it, and sets its own replicas aside.")]
    public static partial void FollowsRestore(ILogger logger, string machine);

    [LoggerMessage(
        8158,
        LogLevel.Warning,
        "Another disk has served in the place of {Folder}, so its metadata replica is set aside and copied anew.")]
    public static partial void FormerDisk(ILogger logger, string folder);

    [LoggerMessage(8159, LogLevel.Warning, "{Machine} shows that the folders are outdated. The server opens anew.")]
    public static partial void Outdated(ILogger logger, string machine);
}
