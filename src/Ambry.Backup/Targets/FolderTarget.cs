using Ambry.Backup.Format;
using Ambry.Disks;
using Ambry.Objects.Consistency;

namespace Ambry.Backup.Targets;

/// <summary>
/// A folder, usually on a mounted share. It holds threads, so open it for one piece of work. Thread safe.
/// </summary>
public sealed class FolderTarget : IBackupTarget
{
    /// <summary>The unit of the bandwidth limit, and of the disk's timeout.</summary>
    private const int PieceBytes = 1 << 20;

    private readonly IDisk _disk;
    private readonly RateLimit _bandwidth;

    internal FolderTarget(IDisk disk, RateLimit bandwidth) => (_disk, _bandwidth) = (disk, bandwidth);

    public string Name => _disk.Name;

    /// <param name="folder">A full path.</param>
    /// <param name="bytesPerSecond">Limits the writes; 0 for no limit.</param>
    public static async Task<FolderTarget> OpenAsync(
        IFileSystem files,
        string folder,
        TargetUse use,
        long bytesPerSecond,
        TimeProvider time,
        CancellationToken token)
    {
        var options = new FileDiskOptions { Time = time, UsesBallast = false, OnlyReads = use == TargetUse.Read };
        using var limit = new CancellationTokenSource(options.ReadLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        Task<IFolderDisk> opening = files.StartBlockingAsync(() => Task.FromResult(Open(files, folder, use, options)));
        try
        {
            return new FolderTarget(await opening.UnlessCancelledAsync(either.Token), new(time, bytesPerSecond));
        }
        catch (OperationCanceledException)
        {
            _ = CloseLateAsync(opening);
            token.ThrowIfCancellationRequested();
            throw new BackupException(BackupFault.Unavailable, $"The folder {folder} does not answer.");
        }
    }

    public async Task WriteAsync(
        string path, ReadOnlyMemory<byte> bytes, DateTimeOffset? lockedUntil, CancellationToken token)
    {
        string temporary = path + DiskExtensions.TemporarySuffix;
        try
        {
            using (IDiskFile file = await CreateAsync(lockedUntil is null ? path : throw NoLocks(), temporary))
            {
                for (int at = 0; at < bytes.Length; at += PieceBytes)
                {
                    ReadOnlyMemory<byte> piece = bytes.Slice(at, Math.Min(PieceBytes, bytes.Length - at));
                    await _bandwidth.SpendAsync(piece.Length, token);
                    await file.WriteAsync(at, [piece], token);
                }

                await file.SyncAsync(token);

                // A check must read the device, and the store's own cache is worth more.
                file.DropCached();
            }

            await _disk.CallAsync(disk => disk.Rename(temporary, path));
            do
            {
                path = ParentOf(path);
                await _disk.SyncDirectoryAsync(path, token);
            }
            while (path != "");
        }
        catch (Exception fault) when (IsOfDisk(fault))
        {
            await TryRemoveAsync(temporary);
            throw Explain(Name, fault);
        }
    }

    public async Task<int> ReadAsync(string path, long offset, Memory<byte> destination, CancellationToken token)
    {
        try
        {
            using IDiskFile file = await CallAsync(disk => disk.Open(path, create: false));
            int count = 0;
            while (count < destination.Length
                && await file.ReadAsync(offset + count, destination[count..], token) is > 0 and var read)
            {
                count += read;
            }

            return count;
        }
        catch (DiskException fault) when (fault.Fault == DiskFault.Device && path != BackupNames.Marker)
        {
            // A bad sector is the loss of one file. Taken for an outage, it would stop every run and restore.
            bool isLost = await IsAnsweringAsync(token);
            throw isLost ? BackupException.Damaged(path, "the device cannot read it") : Explain(Name, fault);
        }
        catch (Exception fault) when (IsOfDisk(fault))
        {
            throw IsGone(fault) ? BackupException.Missing(path) : Explain(Name, fault);
        }
    }

    public async Task<IReadOnlyList<TargetFile>> ListAsync(string folder, CancellationToken token)
    {
        try
        {
            List<TargetFile> found = [];
            foreach (string[] names in (await CallAsync(disk => disk.ListFiles(folder))).Chunk(100))
            {
                token.ThrowIfCancellationRequested();
                found.AddRange(await CallAsync(
                    disk => names.Select(name => Measure(disk, $"{folder}/{name}")).OfType<TargetFile>().ToList()));
            }

            // Other programs' folders may be unreadable, as a share's snapshots and recycle bin are.
            foreach (string run in (await CallAsync(disk => disk.ListDirectories(folder))).Where(BackupNames.IsRun))
            {
                found.AddRange(await ListAsync($"{folder}/{run}", token));
            }

            return [.. found.OrderBy(file => file.Path, StringComparer.Ordinal)];
        }
        catch (Exception fault) when (IsOfDisk(fault))
        {
            return fault is DirectoryNotFoundException ? [] : throw Explain(Name, fault);
        }
    }

    public async Task<bool> DeleteAsync(string path, CancellationToken token)
    {
        string folder = ParentOf(path);
        try
        {
            await _disk.CallAsync(disk => disk.Delete(path));
            if (!folder.Contains('/', StringComparison.Ordinal))
            {
                // A manifest must not return after a power cut, when its packs are gone.
                await _disk.SyncDirectoryAsync(folder, token);
            }
            else if (await CallAsync(disk => disk.ListFiles(folder).Count + disk.ListDirectories(folder).Count) == 0)
            {
                await _disk.CallAsync(disk => disk.DeleteDirectory(folder));
            }

            return true;
        }
        catch (Exception fault) when (IsOfDisk(fault))
        {
            return IsGone(fault) ? true : throw Explain(Name, fault);
        }
    }

    public Task<DateTimeOffset> ReadLockClockAsync(CancellationToken token) =>
        Task.FromException<DateTimeOffset>(NoLocks());

    public Task<bool> IsLockedAsync(string path, DateTimeOffset until, CancellationToken token) =>
        Task.FromResult(false);

    public Task ExtendLockAsync(string path, DateTimeOffset until, CancellationToken token) =>
        Task.FromException(NoLocks());

    public void Dispose() => (_disk as IDisposable)?.Dispose();

    private static IFolderDisk Open(IFileSystem files, string folder, TargetUse use, FileDiskOptions options)
    {
        try
        {
            return files.FindUnmounted(folder) is { } mount
                ? throw new BackupException(BackupFault.NotFound, $"{mount} is not mounted, so {folder} is not there.")
                : use == TargetUse.Create || files.IsFolder(folder) ? files.Open(folder, options)
                : throw new BackupException(BackupFault.NotFound, $"The folder {folder} is missing. Is it mounted?");
        }
        catch (Exception fault) when (IsOfDisk(fault))
        {
            throw Explain(folder, fault);
        }
    }

    private static async Task CloseLateAsync(Task<IFolderDisk> opening)
    {
        if (await opening.CatchAsync() is null)
        {
            (await opening).Dispose();
        }
    }

    /// <summary>Returns null for a file that a run has renamed or pruned since the listing.</summary>
    private static TargetFile? Measure(IDisk disk, string path)
    {
        try
        {
            using IDiskFile file = disk.Open(path, create: false);
            return new TargetFile(path, file.LengthBytes);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private static string ParentOf(string path) => path[..Math.Max(0, path.LastIndexOf('/'))];

    private static bool IsOfDisk(Exception fault) => fault is IOException or UnauthorizedAccessException;

    private static bool IsGone(Exception fault) => fault is FileNotFoundException or DirectoryNotFoundException;

    private static BackupException Explain(string folder, Exception fault) => fault switch
    {
        DiskFullException => new(BackupFault.Full, $"The folder {folder} is full. Free space, or forget old backups."),
        UnauthorizedAccessException or DiskException { Fault: DiskFault.ReadOnly } =>
            new(BackupFault.Refused, $"The folder {folder} denies access: {fault.Message}"),
        DiskException { Fault: DiskFault.Gone } => new(BackupFault.NotFound, fault.Message),
        _ => new(BackupFault.Unavailable, $"The folder {folder} fails: {fault.Message}"),
    };

    private BackupException NoLocks() =>
        new(BackupFault.Refused, $"The folder {Name} cannot lock files. A lock needs an S3 bucket with object lock.");

    private Task<IDiskFile> CreateAsync(string path, string temporary) => CallAsync(disk =>
    {
        // A share that is unmounted during a run leaves an empty folder on the disk below it.
        if (path != BackupNames.Marker && !disk.FileExists(BackupNames.Marker))
        {
            throw BackupNames.NoMarker(Name);
        }

        if (disk.FileExists(path))
        {
            throw new BackupException(BackupFault.Refused, $"{Name} already has the file {path}.");
        }

        if (ParentOf(path) is not "" and var folder)
        {
            disk.CreateDirectory(folder);
        }

        disk.Delete(temporary);
        return disk.Open(temporary, create: true);
    });

    private async Task<bool> IsAnsweringAsync(CancellationToken token)
    {
        try
        {
            using IDiskFile marker = await CallAsync(disk => disk.Open(BackupNames.Marker, create: false));
            marker.DropCached();
            return await marker.ReadAsync(0, new byte[1], token) > 0;
        }
        catch (Exception fault) when (IsOfDisk(fault))
        {
            return false;
        }
    }

    /// <summary>Gives a full disk its space back. Pruning removes a file that stays.</summary>
    private async Task<bool> TryRemoveAsync(string path)
    {
        try
        {
            await _disk.CallAsync(disk => disk.Delete(path));
            return true;
        }
        catch (Exception fault) when (IsOfDisk(fault))
        {
            return false;
        }
    }

    private async Task<T> CallAsync<T>(Func<IDisk, T> call)
    {
        T result = default!;
        await _disk.CallAsync(disk => result = call(disk));
        return result;
    }
}
