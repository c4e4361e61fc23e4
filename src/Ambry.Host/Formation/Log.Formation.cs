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

    [LoggerMessage(8154, LogLevel.Warning, "{Machine} is empty, and gets the cluster's map, secret and key ring.")]
    public static partial void SeedGiven(ILogger logger, string machine);

    [LoggerMessage(
        8155,
        LogLevel.Warning,
        "This machine is in the cluster map, without data. Run 'ambryctl cluster add {Machine}', or 'ambryctl cluster "
        + "replace OLD {Machine}'.")]
    public static partial void MachineAdmitted(ILogger logger, string machine);
}
