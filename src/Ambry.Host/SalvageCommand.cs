using System.CommandLine;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Node;
using Ambry.Node.Salvage;
using Ambry.Store;

namespace Ambry.Host;

/// <summary>`ambry salvage`: makes a store of a copy of a running one, and names what is missing.</summary>
internal static class SalvageCommand
{
    private const int Failed = 1;

    private static readonly Option<string[]> Data = new("--data")
    {
        Description = "The data folder. For a disk set, all its folders: as a range like /data{1...4}, or by repeating "
            + "the option.",
        HelpName = "DIR",
    };

    private static readonly Option<string> Config = new("--config")
    {
        Description = "The configuration of the process. Without --data it is that of a cluster's node.",
        HelpName = "FILE",
    };

    public static Command Create()
    {
        var command = new Command(
            "salvage",
            "Keep every intact record of a stopped store that was copied while it ran, and list what is missing.")
        {
            Data,
            Config,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(Data) is null && result.GetResult(Config) is null)
            {
                result.AddError($"Name either the folder with {Data.Name}, or its configuration with {Config.Name}.");
            }
        });
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        try
        {
            string[] folders = await StoppedFolders.ExpandAsync(parsed.GetValue(Data) ?? []);
            ServerOptions options = await StoppedFolders.ReadOptionsAsync(folders, parsed.GetValue(Config), token);
            if (!options.Plan.HasSet && !DevFolder.HoldsStore(options.DataFolder))
            {
                throw new IOException($"{options.DataFolder} holds no store. Name the data folder.");
            }

            var output = new SalvageOutput(Console.Out.WriteLineAsync, ProcessLife.PrintErrorAsync);
            await new FolderSalvage(options, Machine.Real, output).RunAsync(token);
            return 0;
        }
        catch (Exception fault) when (fault
            is IOException or UnauthorizedAccessException or StoreFormatException or StartupException)
        {
            await ProcessLife.PrintErrorAsync(fault.Message);
        }
        catch (OperationCanceledException)
        {
            await ProcessLife.PrintErrorAsync("stopped; run the salvage again.");
        }

        return Failed;
    }
}
