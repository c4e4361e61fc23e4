using Ambry.Admin.Observation;

namespace Ambry.Admin.Minio;

/// <summary>`mc admin service`. A restart begins only if all machines that answer have valid settings.</summary>
internal static class MinioService
{
    private const string Silent = "does not answer";
    private const int ChecksMax = 4;

    public static readonly MinioOperation Operation = new("POST service", "ServiceRestart", RunAsync);

    private static readonly TimeSpan CheckPause = TimeSpan.FromSeconds(1);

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

        var (machines, faults) = await CheckAsync(call);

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

    /// <summary>Scripts restart soon after a start, while the first failures still suspend calls to a peer.</summary>
    private static async Task<(IReadOnlyList<StoreMachine> Machines, string?[] Faults)> CheckAsync(MinioCall call)
    {
        for (int checks = 1; ; checks++)
        {
            IReadOnlyList<StoreMachine> machines = (await MinioServer.ListMachinesAsync(call)).All;
            string?[] faults = await AskAsync(call, machines, isDryRun: true);
            if (checks == ChecksMax || !faults.Any(fault => fault?.EndsWith(Silent, StringComparison.Ordinal) == true))
            {
                return (machines, faults);
            }

            await Task.Delay(CheckPause * checks, call.Process.Time, call.Token);
        }
    }

    /// <summary>This process drains its clients before its peers, so it can ask them while it restarts.</summary>
    private static Task<string?[]> AskAsync(MinioCall call, IEnumerable<StoreMachine> machines, bool isDryRun) =>
        Task.WhenAll(machines.Select(machine =>
            machine.IsLocal ? call.Process.RestartAsync(isDryRun)
            : machine.IsOnline ? call.Process.Monitor.Relay.RestartAsync(machine.Drives[0].Node, isDryRun, call.Token)
            : Task.FromResult<string?>($"it {Silent}")));
}
