#pragma warning disable RS0030 // A wrong name must not leave a new folder behind.
using Ambry.Configuration;
using Ambry.Node.DiskSets;

namespace Ambry.Host;

/// <summary>Reads the flags --data and --config of a command that works on the folders of a stopped process.</summary>
internal static class StoppedFolders
{
    /// <param name="named">Folders, or ranges of them.</param>
    public static Task<string[]> ExpandAsync(string[] named) => MinioFolder.NestAsync(
        [.. named.SelectMany(folder => Directory.Exists(folder) ? [folder] : Ellipsis.Expand(folder))]);

    /// <exception cref="StartupException">The configuration is invalid.</exception>
    public static async Task<ServerOptions> ReadOptionsAsync(string[] folders, string? config, CancellationToken token)
    {
        string? data = folders.FirstOrDefault();

        // There is no admin listener, so a token for ambryctl need not be valid here.
        SettingsReader settings = await SettingsLayers.ReadAsync(
            data is null ? ServerMode.Cluster : ServerMode.Dev,
            config,
            name => data is not null && name == AdminToken.Variable ? null : Environment.GetEnvironmentVariable(name),
            token);
        if (data is not null)
        {
            settings.Read(ServerSettings.DataDir, [data], SettingsOrigin.Flag("--data"));
        }

        // A machine of a cluster may have one folder.
        if (folders.Length > 1 || (data is not null && File.Exists($"{data}/{SharedFiles.ClusterSecret}")
            && File.Exists($"{data}/{DiskLabel.FileName}")))
        {
            settings.SetDefault(ModeSettings.Folders, [.. folders.Select(MinioFolder.ToFullPath)]);
        }

        return ServerOptionsReader.Read(settings).Require();
    }
}
