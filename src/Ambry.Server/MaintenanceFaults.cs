using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>Handles one store's exception in background work, so that the other stores continue.</summary>
internal static class MaintenanceFaults
{
    public static void Report(HostedReplica replica, Exception fault, ILogger logger)
    {
        WorkerStatus.Fail($"partition {replica.Partition}: {fault.Message}");
        if (fault is InvariantViolationException)
        {
            replica.TakeOutOfService();
            Log.ReplicaOutOfService(logger, replica.Partition, fault);
        }
        else
        {
            Log.MaintenanceFailed(logger, replica.Partition, fault);
        }
    }
}
