using System.Text.Json;

namespace Ambry.Configuration;

/// <summary>Derives the flags of `ambry dev` from the configuration keys. Pure.</summary>
internal static class DevFlags
{
    /// <summary>
    /// The key in kebab case without a leading "s3": `s3Tls.key` is `--tls-key`. A list takes a repeated flag in the
    /// singular.
    /// </summary>
    public static string NameOf(SettingsKey key)
    {
        string name = key.Name.StartsWith("s3", StringComparison.Ordinal) ? key.Name[2..].TrimStart('.') : key.Name;
        string flag = "--" + JsonNamingPolicy.KebabCaseLower.ConvertName(name).Replace('.', '-');
        return key is SettingsKey<IReadOnlyList<string>> ? flag.TrimEnd('s') : flag;
    }
}
