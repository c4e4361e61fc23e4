namespace Ambry.Configuration;

/// <summary>Reads the layers below the flags: the defaults of a mode, a file and the variables.</summary>
internal static class SettingsLayers
{
    /// <summary>A page of keys, with room for long lists.</summary>
    private const int FileBytesMax = 1024 * 1024;

    /// <param name="file">Null for none.</param>
    /// <exception cref="StartupException">The file is missing, unreadable or too long.</exception>
    public static async Task<SettingsReader> ReadAsync(
        ServerMode mode, string? file, Func<string, string?> variables, CancellationToken token)
    {
        var settings = new SettingsReader(mode) { File = file is { Length: > 0 } ? Path.GetFullPath(file) : file };
        if (settings.File is { } path)
        {
            byte[] json = path.Length > 0
                ? await ConfigurationFile.ReadAsync(path, FileBytesMax, token)
                : throw new StartupException("--config needs the name of a file.");
            SettingsFile.Read(settings, json, Path.GetDirectoryName(path)!);
        }

        ReadVariables(settings, variables);
        return settings;
    }

    /// <summary>Looks up only the variables of the keys, so other names that begin with AMBRY_ are no error.</summary>
    public static void ReadVariables(SettingsReader settings, Func<string, string?> variables)
    {
        settings.SetDefault(ModeSettings.Variables, variables);
        foreach (SettingsKey key in ServerSettings.All)
        {
            if (variables(key.Variable)?.Trim() is { Length: > 0 } text && !IsServiceLink(text))
            {
                settings.Read(key, [text], SettingsOrigin.Variable(key.Variable));
            }
        }
    }

    /// <summary>For a service named ambry-node, Kubernetes sets AMBRY_NODE_PORT to its tcp://ADDRESS:PORT.</summary>
    private static bool IsServiceLink(string text) => text.StartsWith("tcp://", StringComparison.Ordinal);
}
