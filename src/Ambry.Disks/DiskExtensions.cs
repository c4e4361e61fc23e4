namespace Ambry.Disks;

/// <summary>Operations that consist of other calls. Files that are written whole have one writer per path.</summary>
public static class DiskExtensions
{
    public const string TemporarySuffix = ".tmp";

    /// <summary>Implements <see cref="IDisk.RequireFree"/> by the disk's own free space.</summary>
    public static void ThrowIfLessFree(this IDisk disk, long bytes)
    {
        if (disk.FreeBytes is long free && free < bytes)
        {
            throw new DiskFullException(
                $"{disk.Name} has {free} bytes free; {bytes} are needed, so that deletes and compaction have room.",
                null);
        }
    }

    public static async ValueTask WriteAndSyncAsync(
        this IDiskFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
    {
        await file.WriteAsync(offset, parts, token);
        await file.SyncAsync(token);
    }

    /// <summary>Returns null if the name cannot be examined. It serves callers that can do without the file.</summary>
    public static bool? FileExistsIfKnown(this IDisk disk, string path)
    {
        try
        {
            return disk.FileExists(path);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Reads a small file whole. Returns null if it is missing.</summary>
    /// <exception cref="InvalidDataException">The file is larger than <paramref name="maxBytes"/>.</exception>
    public static async ValueTask<byte[]?> TryReadAllAsync(
        this IDisk disk, string path, int maxBytes, CancellationToken token)
    {
        if (!disk.FileExists(path))
        {
            return null;
        }

        using IDiskFile file = disk.Open(path, create: false);
        if (file.LengthBytes > maxBytes)
        {
            throw new InvalidDataException(
                $"{path} on {disk.Name} has {file.LengthBytes} bytes, at most {maxBytes} allowed.");
        }

        var bytes = new byte[file.LengthBytes];
        int count = 0;
        while (count < bytes.Length)
        {
            int read = await file.ReadAsync(count, bytes.AsMemory(count), token);
            if (read == 0)
            {
                throw new EndOfStreamException($"{path} on {disk.Name} became shorter while it was read.");
            }

            count += read;
        }

        return bytes;
    }

    /// <summary>
    /// Replaces a small file atomically and durably. Writes a temporary file, syncs it, renames it over the target, and
    /// syncs the folder.
    /// </summary>
    public static async ValueTask WriteAtomicAsync(
        this IDisk disk, string path, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        string temporary = path + TemporarySuffix;
        using (IDiskFile file = disk.Open(temporary, create: true))
        {
            file.Truncate(0);
            await file.WriteAsync(0, [bytes], token);
            await file.SyncAsync(token);
        }

        disk.Rename(temporary, path);
        int slash = path.LastIndexOf('/');
        await disk.SyncDirectoryAsync(slash < 0 ? "" : path[..slash], token);
    }

    /// <summary>Durably deletes a folder that exists, with all that it holds.</summary>
    public static async ValueTask DeleteTreeAsync(this IDisk disk, string path, CancellationToken token)
    {
        foreach (string name in disk.ListDirectories(path))
        {
            await disk.DeleteTreeAsync($"{path}/{name}", token);
        }

        foreach (string name in disk.ListFiles(path))
        {
            token.ThrowIfCancellationRequested();
            disk.Delete($"{path}/{name}");
        }

        // The folder may be recreated at once, and a power cut must not restore old files in it.
        await disk.SyncDirectoryAsync(path, token);
        disk.DeleteDirectory(path);
        await disk.SyncDirectoryAsync(path[..Math.Max(0, path.LastIndexOf('/'))], token);
    }
}
