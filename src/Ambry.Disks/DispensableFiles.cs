namespace Ambry.Disks;

/// <summary>
/// Handles files that their owner can do without, but that mislead when they are stale. A file with a bad inode cannot
/// be deleted, and a repair of the file system may bring it back. So an empty file beside it marks it as void.
/// </summary>
public static class DispensableFiles
{
    private const string VoidSuffix = ".void";

    /// <summary>Deletes the file, or marks it as void. It is durable after a sync of the folder.</summary>
    public static async ValueTask DiscardAsync(this IDisk disk, string path, CancellationToken token)
    {
        if (disk.FileExistsIfKnown(path) is null)
        {
            await disk.WriteAtomicAsync(path + VoidSuffix, ReadOnlyMemory<byte>.Empty, token);
        }
        else
        {
            disk.Delete(path);
        }
    }

    /// <summary>Whether the file is known to exist and not to be void. Deletes a void file as soon as it can.</summary>
    public static async ValueTask<bool> HasValidFileAsync(this IDisk disk, string path, CancellationToken token)
    {
        bool? exists = disk.FileExistsIfKnown(path);
        bool? isVoid = disk.FileExistsIfKnown(path + VoidSuffix);
        if (exists is null || isVoid == false)
        {
            return exists == true;
        }

        // The mark must outlast the file.
        disk.Delete(path);
        await disk.SyncDirectoryAsync(path[..Math.Max(0, path.LastIndexOf('/'))], token);
        if (isVoid == true)
        {
            disk.Delete(path + VoidSuffix);
        }

        return false;
    }
}
