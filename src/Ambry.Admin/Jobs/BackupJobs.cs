using Ambry.Node.MetadataStore;
using Ambry.Objects.Backups;

namespace Ambry.Admin.Jobs;

/// <summary>The jobs that take a backup on the data disks, and that find those of all stores.</summary>
internal sealed class BackupJobs(BackupWorker backups)
{
    public const string FindKind = "find-backups";

    /// <summary>A backup is wanted of a certain moment, so a later one is no substitute.</summary>
    public JobPlan Take() => new("backup", TakeAsync);

    public JobPlan Find() => new(FindKind, FindAsync) { Resumes = true };

    public async Task<JobResult> FindAsync(AdminJob job, CancellationToken token)
    {
        FoundBackups found = await new BackupSearch(backups.Services.Listing, backups.Services.Router).RunAsync(token);
        BackupCatalog catalog = await backups.ReadCatalogAsync(token);
        int earlier = 0;
        foreach (StoredBackup backup in found.Backups)
        {
            bool isOwn = catalog.Backups.Concat(catalog.Expired).Any(own => own.Blob == backup.Blob)
                || catalog.Unfinished.Contains(backup.Label.Id);
            earlier += isOwn ? 0 : 1;
            job.Find(BackupText.Of(backup) + (isOwn ? "" : "  (of an earlier store)"));
        }

        job.Count("backups", found.Backups.Count);
        job.Count("of earlier stores", earlier);
        return found.IsComplete
            ? new JobResult(IsClean: true, "every replica was searched")
            : new JobResult(IsClean: false, string.Join("; ", BackupText.GapsOf(found)));
    }

    private async Task<JobResult> TakeAsync(AdminJob job, CancellationToken token)
    {
        StoredBackup backup = await backups.TakeAsync(token);
        job.Count("items", backup.Label.Items);
        job.Count("bytes", backup.SizeBytes);
        return new JobResult(IsClean: true, $"the backup {backup.Blob} is stored");
    }
}
