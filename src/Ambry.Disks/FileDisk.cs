#pragma warning disable RS0030 // The real disk: here and in FileDiskFile alone the file system may be touched.
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// A folder of a real file system. Page cache hits are read on the caller's thread. Calls that may wait for the device
/// run on the disk's threads; reads have their own, so that no read queues behind a sync. Thread safe. Dispose it after
/// its files.
/// </summary>
/// <remarks>
/// A call that times out fails with <see cref="DiskFault.Hung"/>. Until the device completes it, all writes and syncs
/// are refused, because the late write may land at any time. Reads are refused once all read threads hang. Folder,
/// rename and length calls block the caller unless they go through <see cref="CallAsync"/>. New files are owner-only.
/// Folders that an older version left accessible are restricted on use, which protects everything below them: see
/// <see cref="DiskPermissions"/>.
/// </remarks>
public class FileDisk : IFolderDisk, ISnapshotView
{
    private readonly string _root;
    private readonly TimeProvider _time;
    private readonly InlineReads _inline;
    private readonly DirectWrites? _direct;
    private readonly DiskThreads _readers;
    private readonly DiskThreads _writers;
    private readonly FileHandles _handles;
    private readonly DiskPermissions _permissions;
    private readonly Lock _gate = new();

    // The open files by name. Guarded by _gate.
    private readonly FileNames _files = new();

    // Copy-on-write on btrfs needs free space for every overwrite, unless the file is marked NOCOW at creation.
    private readonly bool _copiesOnWrite;
    private readonly BtrfsMirror? _mirror;
    private readonly bool _usesBallast;
    private readonly bool _isTemporary;

    public FileDisk(string root)
        : this(root, new FileDiskOptions())
    {
    }

    /// <summary>Creates the root folder when it is missing.</summary>
    public FileDisk(string root, FileDiskOptions options)
    {
        options.Validate();
        _handles = options.OnlyReads ? new FileHandles(options.OpenFilesMax ?? 16) { Access = FileAccess.Read }
            : options.OpenFilesMax is { } max ? new FileHandles(max) : FileHandles.OfProcess;
        _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(root));
        Guard(_root, DiskPermissions.MakeRoot);
        _permissions = DiskPermissions.Of(_root);
        _copiesOnWrite = !options.OnlyReads && OperatingSystem.IsLinux() && LibC.IsOnBtrfs(_root);
        (_isTemporary, _usesBallast) = (options.IsTemporary, options.UsesBallast);
        _mirror = _copiesOnWrite && !_isTemporary ? BtrfsMirror.Of(_root) : null;
        Upkeep = _mirror is null ? null : new MirrorUpkeep(_mirror, _root, _permissions);
        Sharing = OperatingSystem.IsLinux() ? LibC.SharingOf(_root)
            : OperatingSystem.IsMacOS() ? BlockSharing.Hidden
            : BlockSharing.None;
        _direct = options.WritesDirectly && LibC.TakesDirectWrites(_root)
            ? new DirectWrites(DirectWrites.PageBytes) { Room = options.CachesWhileRoom ? new(options.Time) : null }
            : null;
        string name = Path.GetFileName(_root);
        (TimeProvider time, int queued) = (options.Time, options.QueuedCallsMax);
        (int reads, int writes) = _isTemporary ? (0, 0) : (options.ReadThreads, options.WriteThreads);
        _readers = new DiskThreads(
            $"{name} reads", reads, options.ReadThreads, DiskRead.PieceBytes, queued, options.ReadLimit, time)
        {
            Depth = options.DeepReadThreads > reads && reads > 0 ? new(reads, options.DeepReadThreads, time) : null,
        };
        int pieceBytes = _direct is null ? 0 : options.DirectBufferBytes;
        try
        {
            _writers = new DiskThreads(
                $"{name} writes", writes, hungMax: 1, pieceBytes, queued, options.WriteLimit, time)
            {
                OnCall = options.OnWrite,
            };
        }
        catch (InsufficientMemoryException)
        {
            _readers.Dispose();
            _direct?.Dispose();
            throw;
        }

        (_time, _inline) = (time, new InlineReads(_readers, new CacheStatus(isWanted: true)));
    }

    /// <summary>How many files and connections the process may have open at once.</summary>
    public static long OpenFilesLimit => OperatingSystem.IsWindows() ? long.MaxValue : LibC.OpenFilesMax();

    public string Name => _root;

    public bool ReadsMayBlock => _inline.MayBlock;

    public MirrorUpkeep? Upkeep { get; }

    public BlockSharing Sharing { get; }

    public long FreeBytes => Measure().FreeBytes;

    public long TotalBytes => Measure().TotalBytes;

    public int HungCalls => _readers.Hung + _writers.Hung;

    public TimeSpan? Stall => Math.Min(_readers.BusySince, _writers.BusySince) is not DiskThreads.Idle and var since
        ? _time.GetElapsedTime(Math.Max(since, Math.Max(_readers.ProgressAt, _writers.ProgressAt)))
        : TimeSpan.Zero;

    public TimeSpan ReadBacklog => _readers.Backlog;

    public long ReadAt => _readers.ProgressAt;

    public bool IsMounted => OperatingSystem.IsLinux() && LibC.IsMountRoot(_root);

    public string ReadDeviceState() => DeviceState.Read(_root);

    public void RequireFree(long bytes) => this.ThrowIfLessFree(bytes);

    public bool IsShared(string path) => Sharing == BlockSharing.Visible && VolumeCalls.IsShared(Full(path));

    public bool FileExists(string path) => PathKinds.IsFile(Full(path));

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
        Guard(full, _ => file = _mirror is null ? OpenHandle() : _mirror.Open(OpenHandle));
        if (Path.GetDirectoryName(full) == _root && _handles.Access != FileAccess.Read)
        {
            // No folder of the store lies above this file to protect it.
            _permissions.Close(full);
        }

        lock (_gate)
        {
            _files.Add(file!);
        }

        return new FileDiskFile(file!, _inline, _direct, _readers, _writers, _copiesOnWrite, OnClosed)
        {
            Mirror = _mirror,
            UsesBallast = _usesBallast,
            SkipsSyncs = _isTemporary,
        };

        FileHandle OpenHandle() => FileHandle.Open(_handles, full, create ? _permissions : null);
    }

    public void Rename(string from, string to)
    {
        string target = Full(to);
        Keep(Full(from));
        Keep(target);
        ChangeName(Full(from), full => FolderCalls.Rename(full, target));
    }

    public void Delete(string path)
    {
        string full = Full(path);
        if (PathKinds.IsFile(full))
        {
            Keep(full);
            ChangeName(full, FolderCalls.DeleteFile);
        }
    }

    public void DeleteDirectory(string path)
    {
        string full = Full(path);
        if (PathKinds.Of(full) == PathKind.Folder)
        {
            Guard(full, FolderCalls.DeleteFolder);
        }
    }

    public ValueTask SyncDirectoryAsync(string directory, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        string full = Full(directory);
        return _isTemporary
            ? ValueTask.CompletedTask
            : _writers.RunToEndAsync(new DiskAction(() => FolderCalls.Sync(full)));
    }

    public ValueTask CallAsync(Action<IDisk> calls) =>
        _writers.RunToEndAsync(new DiskAction(() => calls(this)));

    /// <remarks>
    /// Uses flock, which the system releases when the process ends. .NET also locks unshared files, but that can be
    /// disabled, and .NET treats a file system without lock support as success.
    /// </remarks>
    /// <exception cref="IOException">The file system does not support locks.</exception>
    public IDisposable? TryLock(string path)
    {
        string full = Full(path);
        SafeFileHandle? file = null;
        try
        {
            // Any user who can open the file can lock it and keep this process from starting.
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
            if (error == 0)
            {
                file = null;
            }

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

    /// <remarks>
    /// A share or a FUSE mount may grant a lock twice, so there the file also names its owner, and every change below
    /// the folder checks that name. After a kill, the call blocks for three seconds there.
    /// </remarks>
    /// <inheritdoc cref="TryLock" path="/exception"/>
    public IDisposable? TryOwn(string path, Action onLost) => TryLock(path) switch
    {
        SafeFileHandle file when !_isTemporary && OperatingSystem.IsLinux() && LibC.IsOnShare(_root) =>
            FolderOwner.TryTake(file, Full(path), onLost),
        var held => held,
    };

    public ValueTask<byte[]?> TryReadSecretAsync(string path, int maxBytes, CancellationToken token) =>
        this.TryReadAllAsync(path, maxBytes, token);

    /// <summary>Writes a small file atomically and durably, owner-only regardless of the folder's mode.</summary>
    public async ValueTask WriteSecretAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        string full = Full(path + DiskExtensions.TemporarySuffix);
        // A left-over could have other permissions, which opening would keep.
        Delete(path + DiskExtensions.TemporarySuffix);
        Guard(full, name => OwnerOnlyFile.Create(name).Dispose());
        await this.WriteAtomicAsync(path, bytes, token);
    }

    /// <summary>Stops the disk's threads. Close its files first.</summary>
    public virtual void Dispose()
    {
        _readers.Dispose();
        _writers.Dispose();
        _direct?.Dispose();
    }

    private string Full(string path)
    {
        string full = Path.GetFullPath(Path.Combine(_root, path));

        // The root of a drive keeps its separator.
        string prefix = Path.EndsInDirectorySeparator(_root) ? _root : _root + Path.DirectorySeparatorChar;
        return full == _root || full.StartsWith(prefix, StringComparison.Ordinal)
            ? full
            : throw new ArgumentException($"The path '{path}' leaves the disk's folder.");
    }

    private List<string> List(string directory, Func<string, string[]> list)
    {
        string full = Full(directory);
        List<string> names = [];
        if (PathKinds.Of(full) == PathKind.Folder)
        {
            Guard(full, name => names.AddRange(list(name).Select(path => Path.GetFileName(path))));
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    }

    private void OnClosed(FileHandle file)
    {
        _mirror?.OnClosed(file);
        lock (_gate)
        {
            _files.Remove(file);
        }
    }

    /// <summary>Pins the open handles of a file before a rename or delete, since they cannot reopen by name.</summary>
    private void Keep(string full)
    {
        FileHandle[] open;
        lock (_gate)
        {
            open = _files.Of(full);
        }

        Array.ForEach(open, file => file.Keep());
    }

    private VolumeSpace Measure()
    {
        VolumeSpace space = default;
        Guard(_root, root => space = VolumeSpace.Of(root));
        return space;
    }

    private void ChangeName(string full, Action<string> change)
    {
        FolderOwner.Confirm(full);
        if (_mirror is null)
        {
            Guard(full, change);
        }
        else
        {
            _mirror.Share(() => Guard(full, change));
        }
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
