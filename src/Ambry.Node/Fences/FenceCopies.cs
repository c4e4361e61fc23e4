using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Fences;

/// <summary>
/// Keeps the fence in the data folder and on each disk, so that it outlasts the loss of any one of them. One caller at
/// a time.
/// </summary>
internal sealed class FenceCopies(ServerOptions options, IFileSystem files, IFolderDisk dataFolder, ILogger logger)
{
    public const string FileName = "fence";
    public const string DiskFileName = "ambry.fence";
    public const string PartitionsFolder = "partitions";

    /// <summary>Some 70 bytes for each replica.</summary>
    public const int FileBytesMax = 16 << 20;

    /// <summary>The copies on disks are spares, so a slow disk must not delay a start or a stop for long.</summary>
    private static readonly FileDiskOptions Impatient = new()
    {
        ReadThreads = 1,
        WriteThreads = 1,
        ReadLimit = TimeSpan.FromSeconds(5),
        WriteLimit = TimeSpan.FromSeconds(5),
    };

    public string Node { get; } = options.Node?.ToString() ?? "-";

    public string FolderOf(ReplicaStatus replica) =>
        Path.Combine(options.FolderOf(replica.MountPath), PartitionsFolder, replica.Partition.ToString());

    /// <summary>Whether a disk of this node has the folder of a replica.</summary>
    public bool HasReplicas(ClusterView view) => DisksOf(view).Select(disk => Path.Combine(disk, PartitionsFolder))
        .Any(folder => files.IsFolder(folder) && files.List(folder).Any(name => files.IsFolder($"{folder}/{name}")));

    /// <summary>Returns the newest intact copy; null if there is none.</summary>
    public async Task<Fence?> ReadAsync(ClusterView view, CancellationToken token)
    {
        Fence?[] spares = await Task.WhenAll(DisksOf(view).Select(folder => TryReadSpareAsync(folder, token)));

        // A disk that another node used records that node's metadata.
        return spares.Where(spare => spare?.Node == Node)
            .Prepend(await TryReadAsync(dataFolder, FileName, token))
            .MaxBy(copy => copy?.Sequence ?? -1);
    }

    /// <summary>Durable in the data folder on return. A disk that fails keeps its older copy.</summary>
    /// <exception cref="IOException">The data folder cannot be written.</exception>
    public async Task WriteAsync(Fence fence, IEnumerable<string> mountPaths)
    {
        byte[] bytes = fence.ToBytes();
        await dataFolder.WriteAtomicAsync(FileName, bytes, CancellationToken.None);
        await Task.WhenAll(mountPaths.Select(path => WriteSpareAsync(options.FolderOf(path), bytes)));
    }

    private IEnumerable<string> DisksOf(ClusterView view) => options.Has(NodeRole.Data)
        ? view.ReplicasOf(options.Node!.Value).Select(replica => options.FolderOf(replica.MountPath)).Distinct()
        : [];

    private async Task<Fence?> TryReadAsync(IFolderDisk disk, string name, CancellationToken token)
    {
        if (disk.FileExistsIfKnown(name) is null)
        {
            Log.FenceIgnored(logger, disk.Name, "it cannot be examined");
            return null;
        }

        if (await disk.TryReadAllAsync(name, FileBytesMax, token) is not { } bytes)
        {
            return null;
        }

        Fence? fence = Fence.TryParse(bytes);
        if (fence is null)
        {
            Log.FenceIgnored(logger, disk.Name, "it is damaged");
        }

        return fence;
    }

    private async Task<Fence?> TryReadSpareAsync(string folder, CancellationToken token)
    {
        try
        {
            using IFolderDisk? disk = TryOpen(folder);
            return disk is null ? null : await TryReadAsync(disk, DiskFileName, token);
        }
        catch (IOException fault) when (!DiskException.IsProcessLimit(fault))
        {
            Log.FenceIgnored(logger, folder, fault.Message);
            return null;
        }
    }

    private async Task WriteSpareAsync(string folder, byte[] bytes)
    {
        try
        {
            using IFolderDisk? disk = TryOpen(folder);
            await (disk?.WriteAtomicAsync(DiskFileName, bytes, CancellationToken.None) ?? ValueTask.CompletedTask);
        }
        catch (Exception fault) when (fault is IOException or InsufficientMemoryException)
        {
            Log.FenceNotWritten(logger, folder, fault.Message);
        }
    }

    /// <summary>Null for an empty mount point, which must stay empty.</summary>
    private IFolderDisk? TryOpen(string folder) =>
        files.IsFolder(Path.Combine(folder, PartitionsFolder)) ? files.Open(folder, Impatient) : null;
}
