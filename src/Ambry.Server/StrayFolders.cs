using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Replication;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>Deletes or reports the folders of a disk that belong to no replica. The caller holds its lock.</summary>
internal static class StrayFolders
{
    /// <summary>A folder that outlasts this many sweeps is reported.</summary>
    private const int QuietSweepsMax = 6;

    /// <summary>
    /// Whether the folder's own flags confirm the map, which has replaced it. The map alone proves nothing: the other
    /// disks may be a copy from before the partition was recoded or cooled. A partition is also removed as empty if
    /// all its slow disks were replaced.
    /// </summary>
    public static bool IsObsolete(
        ClusterView view, DataNodeId node, (PartitionId Id, long Generation) folder, ReplicaFlags flags) =>
        GenerationFolders.IsObsolete(view, folder.Id, folder.Generation, flags)
        || (view.HasCooledFrom(node, folder.Id) && flags.HasDrained
            && (flags.HasDrainedEmpty || view.FindPartition(folder.Id) is not null));

    /// <summary>
    /// Whether the replicas that have replaced an obsolete folder hold its data now. Its flags only prove that they
    /// once did. An abandoned staged replica and an empty partition have no successors.
    /// </summary>
    public static async ValueTask<bool> IsReplacedAsync(
        StoreOpener opener, PartitionId id, ReplicaFlags flags, long mapVersion, CancellationToken token) =>
        flags is { HasStaged: true, HasSettled: false } or { HasDrained: true, HasDrainedEmpty: true }
        || opener.View.FindPartition(id) is not { } partition
        || (opener.Peers is { } peers && await ReplicaCensus.IsCompleteAsync(
            peers, partition, mapVersion, takesWrites: flags.WasFrozenFor(partition.Generation), token));

    /// <summary>The folders that no replica uses, for whatever reason. The caller needs no lock.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static async Task<string[]> ListAsync(HostedDisk disk)
    {
        IReadOnlyList<string> found = [];
        IDisk open = disk.Disk ?? throw new IOException($"The disk {disk.MountPath} is not open.");
        await open.CallAsync(calls => found = calls.ListDirectories(StoreOpener.PartitionsFolder));
        return [.. found.Except(disk.Replicas.Select(replica => replica.Place.FolderName))
            .Where(name => GenerationFolders.Parse(name) is not null)
            .Select(name => $"{disk.MountPath}/{StoreOpener.PartitionsFolder}/{name}")];
    }

    /// <param name="deletesObsolete">False at the opening, because offline commands open disks too.</param>
    public static async ValueTask SweepAsync(
        HostedDisk disk, StoreOpener opener, bool deletesObsolete, ILogger logger, CancellationToken token)
    {
        ClusterView view = opener.View;
        HashSet<string> expected = [.. disk.Replicas.Select(r => r.Place.FolderName)];
        IReadOnlyList<string> found = [];
        List<string> kept = [];
        bool isUnfinished = disk.NeedsSweep = false;
        try
        {
            await disk.Disk!.CallAsync(calls => found = calls.ListDirectories(StoreOpener.PartitionsFolder));
            foreach (string folder in found.Where(f => !expected.Contains(f)))
            {
                try
                {
                    await SweepOneAsync(folder);
                }
                catch (IOException e)
                {
                    Log.FolderNotSwept(logger, disk.MountPath, folder, e.Message);
                    disk.NeedsSweep = isUnfinished = true;
                    bool isReported = disk.UnfinishedSweeps >= QuietSweepsMax;
                    kept.AddRange(isReported && IsOfAnotherTime(view, opener.Node, folder) ? [folder] : []);
                }
            }

            disk.OtherGenerations = kept;
            disk.FormerMaps = kept is [] ? [] : FormerMaps.List(disk.Disk!);
        }
        catch (IOException e)
        {
            Log.DiskNotOpened(logger, disk.MountPath, e);
            disk.NeedsSweep = isUnfinished = true;
        }

        disk.UnfinishedSweeps = isUnfinished && deletesObsolete ? disk.UnfinishedSweeps + 1 : 0;

        async ValueTask SweepOneAsync(string folder)
        {
            var flags = new ReplicaFlags(disk.Disk!, $"{StoreOpener.PartitionsFolder}/{folder}");
            (PartitionId Id, long Generation)? named = GenerationFolders.Parse(folder);
            Partition? partition = named is null ? null : view.FindPartition(named.Value.Id);
            bool isObsolete = named is not null && IsObsolete(view, opener.Node, named.Value, flags);
            bool hasCooled = named is not null && view.HasCooledFrom(opener.Node, named.Value.Id);
            if ((partition is not null || hasCooled) && flags.IsEmpty)
            {
                // The last steps of a deletion were interrupted. This call fails if the folder only seemed empty.
                disk.Disk!.DeleteDirectory($"{StoreOpener.PartitionsFolder}/{folder}");
            }
            else if (flags.IsKnownDropped || (isObsolete && deletesObsolete
                && await IsReplacedAsync(opener, named!.Value.Id, flags, view.Layout.Version, token)))
            {
                await flags.DeleteFolderAsync(token);
            }
            else if (isObsolete)
            {
                disk.NeedsSweep = isUnfinished = true;
                kept.AddRange(disk.UnfinishedSweeps >= QuietSweepsMax ? [folder] : []);
            }
            else if (hasCooled || partition?.Recoding is null)
            {
                Log.UnexpectedFolder(logger, disk.MountPath, folder);
                kept.AddRange(IsOfAnotherTime(view, opener.Node, folder) ? [folder] : []);
            }
        }
    }

    /// <summary>Whether the folder's partition has cooled, or has settled on another generation.</summary>
    private static bool IsOfAnotherTime(ClusterView view, DataNodeId node, string folder) =>
        GenerationFolders.Parse(folder) is { } named
        && (view.HasCooledFrom(node, named.Partition)
            || (view.FindPartition(named.Partition) is { Recoding: null } now && now.Generation != named.Generation));
}
