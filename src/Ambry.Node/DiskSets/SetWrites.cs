using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Node.Cluster;
using Ambry.Node.Fences;

namespace Ambry.Node.DiskSets;

/// <summary>
/// The writes that make a folder a disk of a set. Each is durable on return, and throws <see cref="IOException"/> if
/// the disk fails or hangs. The caller holds the folder's lock.
/// </summary>
internal static class SetWrites
{
    public static Task WriteLabelAsync(this SetFolder folder, DiskLabel label, bool isFirst = false) =>
        folder.WriteAsync(
            disk => disk.WriteAtomicAsync(DiskLabel.FileName, label.ToBytes(), default).AsTask(), !isFirst);

    /// <summary>Checks that the disk writes and syncs. A full disk passes, because it still serves reads.</summary>
    public static Task ProbeAsync(this SetFolder folder) => UnlessFullAsync(folder.WriteAsync(
        async disk =>
        {
            using IDiskFile file = disk.Open(".ambry.probe", create: true);
            await file.WriteAndSyncAsync(0, [new byte[1]], default);
        },
        needsLabel: false));

    /// <summary>Gives a disk with data the newest label, map and files. A full one may keep its older ones.</summary>
    public static async Task RefreshAsync(
        this SetFolder folder, FolderFacts facts, DiskLabel label, ClusterLayout layout, SharedFiles files)
    {
        Task labelling = folder.WriteLabelAsync(label, isFirst: facts.Kind == FolderKind.SingleStore);
        await (facts.Kind == FolderKind.Labelled ? UnlessFullAsync(labelling) : labelling);
        await UnlessFullAsync(folder.WriteFilesAsync(files.DueOn(facts)));
        if (facts.Layout?.Version != layout.Version)
        {
            await UnlessFullAsync(folder.WriteMapAsync(layout.ToJson()));
        }
    }

    public static Task WriteMapAsync(this SetFolder folder, ReadOnlyMemory<byte> json) =>
        folder.WriteAsync(disk => disk.WriteAtomicAsync(DevLayout.FileName, json, default).AsTask());

    public static async Task WriteFilesAsync(this SetFolder folder, IEnumerable<(string Name, byte[] Bytes)> files)
    {
        foreach ((string name, byte[] bytes) in files)
        {
            await folder.WriteAsync(disk => disk.WriteSecretAsync(name, bytes, default).AsTask());
        }
    }

    /// <summary>
    /// Writes all files of a new disk, after an incomplete label that marks them as disposable. The disk serves once
    /// the caller has completed the label.
    /// </summary>
    public static async Task PrepareAsync(
        this SetFolder folder, FolderFacts facts, DiskLabel label, ClusterLayout layout, SharedFiles files)
    {
        if (facts.Kind == FolderKind.Remains)
        {
            await folder.WriteAsync(disk => MoveRemainsAsync(disk, facts), needsLabel: false);
        }

        await folder.WriteLabelAsync(label, isFirst: true);
        await folder.WriteAsync(async disk =>
        {
            // An interrupted attempt may have been for another store.
            SharedFiles.Names.Append(FenceCopies.FileName).ToList().ForEach(disk.Delete);
            disk.CreateDirectory(DevLayout.MountPath[1..]);
            if (label.State == LabelState.Joining)
            {
                var fence = new Fence { Node = label.Node.ToString(), IsRejoining = true };
                await disk.WriteAtomicAsync(FenceCopies.FileName, fence.ToBytes(), default);
            }
        });
        await folder.WriteFilesAsync(files.DueOn(facts with { Files = [] }));
        await folder.WriteMapAsync(layout.ToJson());
    }

    /// <summary>Makes an empty folder the disk of a node, whose entry the other disks have already.</summary>
    public static async Task FillAsync(
        this SetFolder folder, FolderFacts facts, DiskLabel label, ClusterLayout layout, SharedFiles files)
    {
        await folder.PrepareAsync(facts, label with { State = LabelState.Joining }, layout, files);
        await folder.WriteLabelAsync(label with { State = LabelState.Complete });
    }

    private static async Task UnlessFullAsync(Task write)
    {
        try
        {
            await write;
        }
        catch (IOException full) when (DiskException.FaultOf(full) == DiskFault.Full)
        {
            return;
        }
    }

    /// <summary>Nothing proves that the remains are worthless, so the operator deletes them.</summary>
    private static async Task MoveRemainsAsync(FileDisk disk, FolderFacts facts)
    {
        IReadOnlyList<string> taken = disk.ListDirectories("");
        string target = Enumerable.Range(1, taken.Count + 1).Select(number => $"{SetFolder.RemainsPrefix}{number}")
            .First(name => !taken.Contains(name));
        disk.CreateDirectory(target);
        foreach (string name in facts.Entries)
        {
            disk.Rename(name, $"{target}/{name}");
        }

        await disk.SyncDirectoryAsync(target, default);
        await disk.SyncDirectoryAsync("", default);
    }
}
