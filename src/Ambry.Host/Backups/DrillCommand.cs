using System.CommandLine;
using System.Runtime.InteropServices;
using Ambry.Backup;
using Ambry.Backup.Restore;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Host.Minio;
using Ambry.Host.Serving;

namespace Ambry.Host.Backups;

/// <summary>`ambry backup drill`: rehearses a restore with the operator's copy of the key.</summary>
internal static class DrillCommand
{
    private const int Failed = 1;

    public static Command Create()
    {
        Command command = BackupArguments.Verb(
            "drill", "Restore the settings into a temporary store, and read 1,000 random versions through it.");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        // The temporary store has objects and keys, so a signal must not leave it behind.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        using var terminate = ProcessLife.OnSignal(PosixSignal.SIGTERM, stop, ignoresRepeats: true);
        using var interrupt = ProcessLife.OnSignal(PosixSignal.SIGINT, stop, ignoresRepeats: false);
        try
        {
            long problems = await DrillAsync(parsed, stop.Token);
            if (problems == 0)
            {
                Console.Out.WriteLine("The drill has passed.");
                return 0;
            }

            await ProcessLife.PrintErrorAsync($"the drill has failed. Problems above: {problems:N0}.");
        }
        catch (Exception fault) when (fault is BackupException or IOException or UnauthorizedAccessException
            or ArgumentException or StartupException or TimeoutException or OperationCanceledException)
        {
            await ProcessLife.PrintErrorAsync(stop.IsCancellationRequested ? "the drill was stopped." : fault.Message);
        }

        return Failed;
    }

    private static async Task<long> DrillAsync(ParseResult parsed, CancellationToken token)
    {
        string identity = BackupArguments.ReadKey(parsed).Identity;
        var access = new BackupAccess(BackupArguments.ReadAddress(parsed), identity);
        await using ScratchStore scratch = await ScratchStore.OpenAsync(DevDefaults.For(Path.GetTempPath()), token);
        ServerNode node = scratch.Node;
        await node.Gateway!.Opening.WaitAsync(token);
        var restores = new BackupRestores(node.Imports!, node.Targets!, node.Seal, BackupArguments.OpenAsync);
        node.Imports!.Restores = restores;
        var drill = new Drill(restores, line => Console.Out.WriteLine($"{line}"));
        Console.Out.WriteLine(await drill.RunAsync(access, BackupArguments.ReadTime(parsed), token));
        return drill.Problems;
    }
}
