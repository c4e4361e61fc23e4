namespace Ambry.Configuration;

/// <summary>The configuration keys of imports.</summary>
/// <param name="Folders">The full paths of the trees that an import may read.</param>
internal sealed record ImportSettings(IReadOnlyList<string> Folders, long ReserveBytes, bool ServesMisread)
{
    public static readonly SettingsKey<IReadOnlyList<string>> FoldersKey = SettingsKeys.TextList(
        "import.folders",
        "folders",
        "The folders, with all below them, from which an operator may import files.") with
    {
        Flag = "--import-folder",
    };

    public static readonly SettingsKey<long> ReserveKey = SettingsKeys.Bytes(
        "import.reserve",
        "0",
        "0",
        null,
        "The space of each disk that the copy of [MinIO's drives](operations/minio-drives.md) leaves to clients; 0 for "
        + "a tenth of the disk, up to 100 GiB.");

    public static readonly SettingsKey<bool> ServeMisreadKey = SettingsKeys.Switch(
        "import.serveMisread",
        false,
        "Serves the objects that [release 0.4.0 misread](operations/minio-repair.md) as they are, to salvage them.");

    public static ImportSettings Read(SettingsReader settings) => new(
        [.. settings.Get(FoldersKey)!.Select(folder => settings.ToPath(FoldersKey, folder)!)],
        settings.Get(ReserveKey),
        settings.Get(ServeMisreadKey));
}
