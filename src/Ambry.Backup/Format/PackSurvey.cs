using Ambry.Backup.Targets;

namespace Ambry.Backup.Format;

/// <summary>What the names and sizes of a target's files say about one backup. It reads no pack. Immutable.</summary>
/// <param name="Lost">The backup's packs that are gone or have another size, with the fault of each.</param>
/// <param name="Warning">Not null if the target has packs of a later run than any manifest.</param>
internal sealed record PackSurvey(IReadOnlyDictionary<string, BackupException> Lost, string? Warning)
{
    /// <exception cref="BackupException">The target cannot be listed.</exception>
    public static async Task<PackSurvey> TakeAsync(
        BackupRepository repository, BackupManifest manifest, CancellationToken token)
    {
        Dictionary<string, long> sizes = [];
        foreach (TargetFile file in await repository.Target.ListAsync(BackupNames.Packs, token))
        {
            sizes[BackupNames.NameIn(file.Path)] = file.SizeBytes;
        }

        long written = sizes.Keys.Where(BackupNames.IsPack).Select(BackupNames.RunOf).DefaultIfEmpty().Max();
        long ended = (await repository.ListIdsAsync(token)).Select(BackupNames.RunOf).DefaultIfEmpty().Max();
        var lost = manifest.Packs.Where(pack => sizes.GetValueOrDefault(pack.Name) != pack.SizeBytes).ToDictionary(
            pack => pack.Name,
            pack => sizes.ContainsKey(pack.Name)
                ? BackupException.Damaged(BackupNames.OfPack(pack.Name), "it has another size")
                : BackupException.Missing(BackupNames.OfPack(pack.Name)));
        return new(lost, written <= ended ? null : $"the target has files of the later run {written}, but no manifest "
            + "of it: that run is going on, has failed, or has lost its manifest");
    }
}
