using Ambry.Configuration;
using Ambry.Host.Components;

namespace Ambry.Host.Dev;

/// <summary>The options of `ambry dev` without a file, variables or flags. Pure.</summary>
internal static class DevDefaults
{
    /// <param name="change">Sets other defaults; null for none.</param>
    public static ServerOptions For(string folder, Action<SettingsReader>? change = null)
    {
        var settings = new SettingsReader(ServerMode.Dev);
        settings.SetDefault(ServerSettings.DataDir, folder);
        settings.SetDefault(ModeSettings.TargetTypes, TargetTypes.All);
        change?.Invoke(settings);
        return ServerOptionsReader.Read(settings).Require();
    }
}
