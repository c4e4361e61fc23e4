using Ambry.Disks;
using Ambry.Node.AccessLogs;
using Ambry.Node.Cluster;
using Ambry.Node.Fences;
using Ambry.Node.MetadataStore;
using Ambry.Node.Workers;
using Ambry.Protocol;

namespace Ambry.Node.Local;

/// <summary>Drives the upkeep of a node's folders on btrfs mirrors. One caller at a time.</summary>
/// <param name="disks">Returns the disks of the node's stores, the newest last.</param>
internal sealed class MirrorWorker(IFolderDisk folder, Func<IEnumerable<IFolderDisk>> disks)
{
    /// <summary>As long as a run, so the rewrite takes about half of the disk's time.</summary>
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(2)).OrUntilWork();

    private const string Partitions = "partitions";

    /// <summary>Other names may belong to other programs. Smaller files lie in btrfs's own metadata.</summary>
    private static readonly string[] Names =
    [
        ProcessMetadata.Folder, FenceCopies.FileName, DevLayout.FileName, LogFiles.Folder, Partitions,
        $"{DevLayout.MountPath[1..]}/{Partitions}", "admin_jobs", "admin_history",
    ];

    /// <summary>The disks on mirrors. The data folder's upkeep covers the disk inside it.</summary>
    public IEnumerable<IFolderDisk> Mirrored => disks().Reverse().Prepend(folder)
        .Where(disk => disk.Upkeep is not null
            && (folder.Upkeep is null || disk.Name != folder.Name + DevLayout.MountPath))
        .DistinctBy(disk => disk.Name);

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int tried = 0;
        foreach (IFolderDisk disk in Mirrored)
        {
            // A rewrite blocks for longer than a call of the disk may. It must end before the folder is unlocked.
            int now = await Task.Factory.StartNew(
                () => OperatingSystem.IsLinux() ? disk.Upkeep!.RunOnce(Names, token) : 0,
                token,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
            tried += now;
            if (now > 0 && disk.Upkeep!.Progress is { Files: > 0, LacksRoom: false })
            {
                WorkerStatus.KeepActive();
            }
        }

        return tried;
    }
}
