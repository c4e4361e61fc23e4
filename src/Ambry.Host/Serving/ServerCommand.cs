using System.CommandLine;
using System.CommandLine.Parsing;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Host.Minio;

namespace Ambry.Host.Serving;

/// <summary>The command line of `ambry server`: with a configuration file, or with a folder as at MinIO.</summary>
internal static class ServerCommand
{
    /// <summary>A page of keys, with room for long lists.</summary>
    private const int FileBytesMax = 1024 * 1024;

    private const int Failed = 1;

    private static readonly Option<string> Config = new("--config")
    {
        Description = "The configuration of this process; docs/configuration.md lists its keys.",
        HelpName = "FILE",
    };

    private static readonly Option<bool> Check = new("--check")
    {
        Description = "Print the effective configuration, without its secrets, and start nothing.",
    };

    /// <param name="layer">Wraps each disk, for example to inject faults. A disposable wrapper is disposed instead of
    /// the disk.</param>
    public static Command Create(Func<FileDisk, IDisk>? layer = null)
    {
        var command = new Command(
            "server", "With --config, run one process of a cluster. With DIR, run everything in MinIO's place.")
        {
            Config, Check,
        };
        MinioFlags.AddTo(command);
        DevCommand.ShareTuning(command);
        command.Validators.Add(RequireOneForm);
        command.SetAction((parsed, token) => parsed.GetValue(Config) is { } file
            ? RunAsync(Path.GetFullPath(file), parsed, layer ?? (disk => disk), token)
            : MinioCommand.RunAsync(parsed, parsed.GetValue(Check), token));
        return command;
    }

    private static void RequireOneForm(CommandResult result)
    {
        string[] folders = [.. result.GetResult(MinioFlags.Folders)?.Tokens.Select(token => token.Value) ?? []];
        Option[] withConfig = [Config, Check, AcceptLossFlag.Option];
        string? flag = result.Children.OfType<OptionResult>()
            .FirstOrDefault(given => !given.Implicit && !withConfig.Contains(given.Option))?.Option.Name;
        if (result.GetResult(Config) is not null && (flag ?? folders.FirstOrDefault()) is { } extra)
        {
            result.AddError($"'{extra}' does not go with --config: the file holds all settings.");
        }
        else if (folders.Any(folder => folder.StartsWith('-')))
        {
            // The parser takes an unknown option for a folder. UsageErrors names it once there is an error.
            result.AddError("A folder cannot begin with '-'.");
        }
    }

    private static async Task<int> RunAsync(
        string file, ParseResult parsed, Func<FileDisk, IDisk> layer, CancellationToken token)
    {
        // Idle pool threads of a node do not spin: nodes that share cores lost a quarter of their small reads to it.
        // The runtime reads this when it starts its first pool thread, so it must precede every await.
        AppContext.SetData("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit", "0");
        ServerOptionsResult read;
        byte[] json;
        try
        {
            json = await ConfigurationFile.ReadAsync(file, FileBytesMax, token);
            read = ServerOptionsReader.Read(json, Path.GetDirectoryName(file)!, Environment.GetEnvironmentVariable);
        }
        catch (StartupException fault)
        {
            await ProcessLife.PrintErrorAsync(fault.Message);
            return Failed;
        }

        foreach (string fault in read.Faults)
        {
            await ProcessLife.PrintErrorAsync($"{file}: {fault}");
        }

        if (read.Options is not { } options)
        {
            return Failed;
        }

        if (!parsed.GetValue(Check))
        {
            options = options with { AcceptedLoss = AcceptLossFlag.Read(parsed) };
            return await new ServerProcess(options) { Layer = layer }.RunAsync(token);
        }

        foreach (string line in SettingsReport.Lines(SettingsReader.Read(json, ServerSettings.All)))
        {
            await Console.Out.WriteLineAsync(line);
        }

        return 0;
    }
}
