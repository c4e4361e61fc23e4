using Ambry.Disks;
using Ambry.Metadata.Cuts;

namespace Ambry.Backup.Runs;

/// <summary>The spool files of a process's cuts, one for each backup. Thread safe.</summary>
internal sealed class CutFiles(BackupServices services)
{
    /// <summary>Within a folder that every release knows as the store's own.</summary>
    private const string Folder = "admin_jobs/cuts";

    // Tells this process's files from those that a crash has left.
    private readonly string _prefix = $"{services.Ids.NextId():N}-";

    public async Task<MetadataCut> CutAsync(string backup, CancellationToken token)
    {
        await services.Spools.CallAsync(disk => disk.CreateDirectory(Folder));
        var store = (IMetadataCuts)services.Metadata;
        return await store.CutAsync(services.Spools, $"{Folder}/{_prefix}{backup}", token);
    }

    public Task<bool> TryDeleteAsync(string backup) => TryDeleteAsync(file => file == _prefix + backup);

    public Task<bool> TryDeleteFormerAsync() =>
        TryDeleteAsync(file => !file.StartsWith(_prefix, StringComparison.Ordinal));

    private async Task<bool> TryDeleteAsync(Func<string, bool> isUnused)
    {
        try
        {
            await services.Spools.CallAsync(Delete);
            return true;
        }
        catch (Exception fault) when (fault is IOException or ObjectDisposedException)
        {
            // The next start deletes them.
            return false;
        }

        void Delete(IDisk disk)
        {
            foreach (string file in disk.ListFiles(Folder).Where(isUnused))
            {
                disk.Delete($"{Folder}/{file}");
            }
        }
    }
}
