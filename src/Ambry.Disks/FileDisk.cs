#pragma warning disable RS0030 // The real disk: here and in FileDiskFile alone the file system may be touched.
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// A folder of a real file system. Reads of what is in the page cache run on the caller's thread; everything that may
/// wait for the device on a few threads of the disk, reads apart from writes and syncs, so that no read waits behind a
/// sync. Thread safe. Dispose it after its files.
/// </summary>
/// <remarks>
/// A call that the device does not answer in time fails with <see cref="DiskFault.Hung"/>. From then on, until it is
/// answered, every write and sync is refused: the bytes of the late one may come at any moment. Reads are refused once
/// all their threads are lost. Folders, renames and lengths are the caller's to wait for, or <see cref="CallAsync"/>'s.
/// What it makes is for the owner alone; folders that an older version left open are closed when they are used, which
/// closes everything below them: see <see cref="DiskPermissions"/>.
/// </remarks>
public sealed class FileDisk : IDisk, IDisposable
{
    private readonly string _root;
    private readonly CachedReads _cached = new();
    private readonly DiskThreads _readers;
    private readonly DiskThreads _writers;
    private readonly FileHandles _handles;
    private readonly DiskPermissions _permissions;
    private readonly Lock _gate = new();

    // Guarded by _gate: those that somebody has open, by name.
    private readonly FileNames _files = new();

    // btrfs writes a changed block elsewhere, which takes room on a full disk, unless a file is marked when it is made.
    private readonly bool _copiesOnWrite;

    public FileDisk(string root)
        : this(root, new FileDiskOptions())
    {
    }

    /// <summary>Creates the root folder when it is missing.</summary>
    public FileDisk(string root, FileDiskOptions options)
    {
        options.Validate();
        _handles = options.OpenFilesMax is { } max ? new FileHandles(max) : FileHandles.OfProcess;
        _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(root));
        Guard(_root, DiskPermissions.MakeRoot);
        _permissions = DiskPermissions.Of(_root);
        _copiesOnWrite = OperatingSystem.IsLinux() && LibC.IsOnBtrfs(_root);
        string name = Path.GetFileName(_root);
        (TimeProvider time, int queued) = (options.Time, options.QueuedCallsMax);
        int reads = options.ReadThreads;
        _readers = new DiskThreads(
            $"{name} reads", reads, reads, DiskRead.PieceBytes, queued, options.ReadLimit, time);
        _writers = new DiskThreads(
            $"{name} writes", options.WriteThreads, hungMax: 1, pieceBytes: 0, queued, options.WriteLimit, time);
    }

    /// <summary>How many files and connections the process may have open at once.</summary>
    public static long OpenFilesLimit => OperatingSystem.IsLinux() ? LibC.OpenFilesMax() : long.MaxValue;

    public string Name => _root;

    public long FreeBytes => Space(drive => drive.AvailableFreeSpace);

    public long TotalBytes => Space(drive => drive.TotalSize);

    public int HungCalls => _readers.Hung + _writers.Hung;

    public bool IsMounted => OperatingSystem.IsLinux() && LibC.IsMountRoot(_root);

    public bool FileExists(string path) => File.Exists(Full(path));

    public void CreateDirectory(string path) => Guard(Full(path), full =>
    {
        _permissions.MakeFolder(full);
        for (string folder = full; folder.Length > _root.Length; folder = Path.GetDirectoryName(folder)!)
        {
            _permissions.Close(folder);
        }
    });

    public IReadOnlyList<string> ListFiles(string directory) => List(directory, Directory.GetFiles);

    public IReadOnlyList<string> ListDirectories(string directory) => List(directory, Directory.GetDirectories);

    public IDiskFile Open(string path, bool create)
    {
        string full = Full(path);
        FileHandle? file = null;
        Guard(full, name => file = FileHandle.Open(_handles, name, create ? _permissions : null));
        if (Path.GetDirectoryName(full) == _root)
        {
            // No folder of the store's own is above it.
            _permissions.Close(full);
        }

        lock (_gate)
        {
            _files.Add(file!);
        }

        return new FileDiskFile(file!, _cached, _readers, _writers, _copiesOnWrite, OnClosed);
    }

    public void Rename(string from, string to)
    {
        string target = Full(to);
        Keep(Full(from));
        Keep(target);
        Guard(Full(from), full => Move(full, target));
    }

    public void Delete(string path)
    {
        string full = Full(path);
        if (File.Exists(full))
        {
            Keep(full);
            Guard(full, File.Delete);
        }
    }

    public void DeleteDirectory(string path)
    {
        string full = Full(path);
        if (Directory.Exists(full))
        {
            Guard(full, Directory.Delete);
        }
    }

    public ValueTask SyncDirectoryAsync(string directory, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        string full = Full(directory);
        return OperatingSystem.IsLinux()
            ? _writers.RunToEndAsync(new DiskAction(
                () => DiskErrors.ThrowIf(LibC.SyncDirectory(full), "sync the folder", full)))
            : ValueTask.CompletedTask;
    }

    public ValueTask CallAsync(Action<IDisk> calls) =>
        _writers.RunToEndAsync(new DiskAction(() => calls(this)));

    /// <remarks>
    /// The lock is flock's, and the system drops it with the process. .NET asks for one too when a file is not shared,
    /// but it can be told not to, and takes a file system without locks for one that has granted it.
    /// </remarks>
    /// <exception cref="IOException">The file system grants no locks.</exception>
    public IDisposable? TryLock(string path)
    {
        string full = Full(path);
        SafeFileHandle? file = null;
        try
        {
            // Whoever can open it can hold it: others could keep this process from starting.
            _permissions.MakeFile(full);
            _permissions.Close(full);
            file = File.OpenHandle(full, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
            int error = OperatingSystem.IsLinux() ? LibC.LockExclusively(file) : 0;
            if (error is not (0 or LibC.WouldBlock))
            {
                throw new IOException(
                    $"{full} cannot be locked, so that two processes could write to this folder at once. Use a file "
                    + $"system that has locks: {DiskErrors.Create(error, "lock", full).Message}");
            }

            SafeFileHandle? held = error == 0 ? file : null;
            file = error == 0 ? null : file;
            return held;
        }
        catch (IOException other) when (DiskErrors.IsSharingViolation(other))
        {
            return null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw DiskErrors.Translate(fault, full);
        }
        finally
        {
            file?.Dispose();
        }
    }

    /// <summary>Writes a small file atomically and durably, readable by its owner alone, whatever its folder
    /// allows.</summary>
    public async ValueTask WriteSecretAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        string full = Full(path + DiskExtensions.TemporarySuffix);
        // A left-over could have other permissions, which opening would keep.
        Delete(path + DiskExtensions.TemporarySuffix);
        Guard(full, DiskPermissions.Secret.MakeFile);
        await this.WriteAtomicAsync(path, bytes, token);
    }

    /// <summary>Ends the disk's threads. Its files must be closed before.</summary>
    public void Dispose()
    {
        _readers.Dispose();
        _writers.Dispose();
    }

    private string Full(string path)
    {
        string full = Path.GetFullPath(Path.Combine(_root, path));
        return full == _root || full.StartsWith(_root + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? full
            : throw new ArgumentException($"The path '{path}' leaves the disk's folder.");
    }

    private List<string> List(string directory, Func<string, string[]> list)
    {
        string full = Full(directory);
        List<string> names = [];
        if (Directory.Exists(full))
        {
            Guard(full, name => names.AddRange(list(name).Select(path => Path.GetFileName(path))));
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    }

    private void OnClosed(FileHandle file)
    {
        lock (_gate)
        {
            _files.Remove(file);
        }
    }

    /// <summary>Who has a file open keeps it when its name goes: it cannot be opened by that again.</summary>
    private void Keep(string full)
    {
        FileHandle[] open;
        lock (_gate)
        {
            open = _files.Of(full);
        }

        Array.ForEach(open, file => file.Keep());
    }

    private static void Move(string from, string to)
    {
        if (!OperatingSystem.IsLinux())
        {
            File.Move(from, to, overwrite: true);
            return;
        }

        int error = LibC.Rename(from, to);
        if (error == LibC.Missing)
        {
            throw new FileNotFoundException($"{from} or the folder of {to} is missing.", from);
        }

        DiskErrors.ThrowIf(error, $"rename to {to}", from);
    }

    private long Space(Func<DriveInfo, long> ask)
    {
        long bytes = 0;
        Guard(_root, root => bytes = ask(new DriveInfo(root)));
        return bytes;
    }

    private void Guard(string full, Action<string> action)
    {
        try
        {
            action(full);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException
            or DriveNotFoundException)
        {
            throw Directory.Exists(_root)
                ? new FileNotFoundException($"{full} is missing.", full, missing)
                : new DiskException(DiskFault.Gone, $"{_root} is missing: nothing is mounted there.", missing);
        }
        catch (Exception fault) when (fault is UnauthorizedAccessException or IOException)
        {
            throw DiskErrors.Translate(fault, full);
        }
    }
}
