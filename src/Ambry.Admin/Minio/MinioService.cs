using Ambry.Admin.Status;

namespace Ambry.Admin.Minio;

/// <summary>`mc admin service`. A restart begins only if all machines that answer have valid settings.</summary>
internal static class MinioService
{
    public static readonly MinioOperation Operation = new("POST service", "ServiceRestart", RunAsync);

    private static async Task<object?> RunAsync(MinioCall call)
    {
        var (action, dryRun) = (call["action"], call["dry-run"] == "true");
        call.Authorize(action: action switch { "restart" => null, "stop" => "ServiceStop", _ => "ServiceFreeze" });
        if (action != "restart")
        {
            // Nothing freezes the store, so it is unfrozen.
            return action == "unfreeze"
                ? new { action, dryRun }
                : throw MinioErrors.NotImplemented("Ambry.S3 cannot be stopped or frozen by this call.");
        }

        IReadOnlyList<StoreMachine> machines = (await MinioServer.ListMachinesAsync(call)).All;
        string?[] faults = await AskAsync(call, machines, isDryRun: true);

        // After an error, `mc` repeats a dry run as a real one. So a dry run has its faults in its results.
        if (!dryRun)
        {
            if (machines.Zip(faults).FirstOrDefault(one => one is ({ IsOnline: true }, not null)) is ({ } bad, var why))
            {
                throw MinioErrors.Invalid($"No server was restarted, because {bad.Name} cannot be: {why}");
            }

            faults = await AskAsync(call, machines, isDryRun: false);
        }

        return new { action, dryRun, results = machines.Zip(faults, (one, err) => new { host = one.Name, err }) };
    }

    /// <summary>This process drains its clients before its peers, so it can ask them while it restarts.</summary>
    private static Task<string?[]> AskAsync(MinioCall call, IEnumerable<StoreMachine> machines, bool isDryRun) =>
        Task.WhenAll(machines.Select(machine =>
            machine.IsLocal ? call.Process.RestartAsync(isDryRun)
            : machine.IsOnline ? call.Process.Monitor.Relay.RestartAsync(machine.Drives[0].Node, isDryRun, call.Token)
            : Task.FromResult<string?>("it does not answer")));
}
