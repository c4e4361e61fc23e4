namespace Ambry.Configuration;

/// <summary>The configuration keys of imports.</summary>
internal static class ImportSettings
{
    public static readonly SettingsKey<IReadOnlyList<string>> FoldersKey = SettingsKeys.TextList(
        "import.folders",
        "folders",
        "The folders, with all below them, from which an operator may import files.") with
    {
        Flag = "--import-folder",
    };

    /// <summary>Returns the full paths.</summary>
    public static IReadOnlyList<string> ReadFolders(SettingsReader settings) =>
        [.. settings.Get(FoldersKey)!.Select(folder => settings.ToPath(FoldersKey, folder)!)];
}
