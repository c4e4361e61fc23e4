using System.CommandLine;
using Ambry.Disks;
using Ambry.Host.Configuration;

namespace Ambry.Host.Serving;

/// <summary>The command line of `ambry server`.</summary>
internal static class ServerCommand
{
    /// <summary>A page of keys, with room for long lists.</summary>
    private const int FileBytesMax = 1024 * 1024;

    private const int Failed = 1;

    private static readonly Option<string> Config = new("--config")
    {
        Description = "The configuration of this process; docs/configuration.md lists its keys.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<bool> Check = new("--check")
    {
        Description = "Print the effective configuration, without its secrets, and start nothing.",
    };

    /// <param name="layer">Wraps each disk, for example to inject faults. A disposable wrapper is disposed instead of
    /// the disk.</param>
    public static Command Create(Func<FileDisk, IDisk>? layer = null)
    {
        var command = new Command("server", "Run the roles of one process of a cluster.") { Config, Check };
        command.SetAction((parsed, token) =>
            RunAsync(
                Path.GetFullPath(parsed.GetValue(Config)!), parsed.GetValue(Check), layer ?? (disk => disk), token));
        return command;
    }

    private static async Task<int> RunAsync(
        string file, bool isCheck, Func<FileDisk, IDisk> layer, CancellationToken token)
    {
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

        if (!isCheck)
        {
            return await new ServerProcess(options) { Layer = layer }.RunAsync(token);
        }

        foreach (string line in SettingsReport.Lines(SettingsReader.Read(json, ServerSettings.All)))
        {
            await Console.Out.WriteLineAsync(line);
        }

        return 0;
    }
}
