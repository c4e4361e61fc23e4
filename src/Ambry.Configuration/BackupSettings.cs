namespace Ambry.Configuration;

/// <summary>The configuration keys of backups of the whole store.</summary>
/// <param name="Folders">The full paths of the trees that a backup may write and a restore may read.</param>
internal sealed record BackupSettings(IReadOnlyList<string> Folders)
{
    public static readonly SettingsKey<IReadOnlyList<string>> FoldersKey = SettingsKeys.TextList(
        "backup.folders",
        "folders",
        "The folders, with all below them, that an operator may use as the target of a backup.") with
    {
        Flag = "--backup-folder",
    };

    public static BackupSettings Read(SettingsReader settings) =>
        new([.. settings.Get(FoldersKey)!.Select(folder => settings.ToPath(FoldersKey, folder)!)]);
}
