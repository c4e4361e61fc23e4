using Ambry.Objects.Backups;

namespace Ambry.Node.MetadataStore;

/// <summary>Describes the backups on the data disks for an operator. Pure.</summary>
internal static class BackupText
{
    public static string Of(StoredBackup backup) =>
        FormattableString.Invariant($"{backup.Blob}  {backup.Label.TakenAt:u}  {backup.Label.Items} items  ")
        + FormattableString.Invariant($"{backup.SizeBytes} bytes  series of {backup.Label.Series:u}");

    /// <summary>One line for each reason why a search may have missed a backup.</summary>
    public static IEnumerable<string> GapsOf(FoundBackups found)
    {
        foreach (var blob in found.Unreadable)
        {
            yield return FormattableString.Invariant($"the backup {blob.Id} of {blob.CreatedAt:u} cannot be read");
        }

        if (found.Unlisted.Count > 0)
        {
            yield return
                $"too few replicas answered for {found.Unlisted.Count} partitions, such as {found.Unlisted[0]}";
        }

        if (found.PartlyListed.Count > 0)
        {
            yield return "some disks did not answer the search for backups";
        }
    }
}
