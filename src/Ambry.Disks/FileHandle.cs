#pragma warning disable RS0030 // The real disk: this opens the files of a FileDisk.
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// The descriptor of one file. It stays open while in use and afterwards until evicted; the next use reopens it. Thread
/// safe: <c>_users</c> tracks use, <c>_gate</c> guards opening and closing.
/// </summary>
/// <remarks>
/// A file with unsynced writes stays open, because the kernel reports a write-back error only through descriptors that
/// were open at the time. A renamed or deleted file also stays open.
/// </remarks>
internal sealed class FileHandle : IDisposable
{
    private const int IsClosed = -1;
    private const int OpeningsMax = 8;
    private const int TooManyInProcess = 24;
    private const int TooManyInSystem = 23;

    private readonly Lock _gate = new();
    private readonly FileHandles _all;
    private SafeFileHandle _handle;
    private int _users;
    private long _writes;
    private long _syncedWrites;
    private volatile bool _wasUsed;
    private volatile bool _isKept;
    private volatile bool _isDisposed;

    private FileHandle(FileHandles all, string path, SafeFileHandle handle)
    {
        (_all, Path, _handle) = (all, path, handle);
        Identity = LibC.IdentityOf(handle);
        Node = new LinkedListNode<FileHandle>(this);
    }

    public string Path { get; }

    /// <summary>Changes only in <see cref="Redirect"/>.</summary>
    public FileIdentity Identity { get; private set; }

    public bool IsDisposed => _isDisposed;

    /// <summary>False if <see cref="Enter"/> would have to open the file, which can wait for the device.</summary>
    public bool IsOpen => Volatile.Read(ref _users) != IsClosed;

    /// <summary>This handle's node in the list of open files, owned by that list.</summary>
    public LinkedListNode<FileHandle> Node { get; }

    /// <param name="permissions">The permissions of a new file; null opens an existing one.</param>
    public static FileHandle Open(FileHandles all, string path, DiskPermissions? permissions)
    {
        var file = new FileHandle(all, path, OpenFile(all, path, permissions));
        all.OnOpened(file);
        return file;
    }

    /// <summary>Returns the file, which stays open until <see cref="Exit"/>.</summary>
    /// <exception cref="IOException">The file could not be reopened.</exception>
    public SafeFileHandle Enter()
    {
        _wasUsed = true;
        while (true)
        {
            int users = Volatile.Read(ref _users);
            if (users == IsClosed
                ? TryEnterClosed()
                : Interlocked.CompareExchange(ref _users, users + 1, users) == users)
            {
                return _handle;
            }
        }
    }

    /// <summary>Whether another descriptor certainly refers to this file, which may have been renamed.</summary>
    public bool IsSameFile(SafeFileHandle other) => Identity != default && LibC.IdentityOf(other) == Identity;

    /// <summary>Continues with a durable copy that has taken the file's name. The caller has entered.</summary>
    public void Redirect(SafeFileHandle copy)
    {
        // Both descriptors are open, so this cannot fail. If it did, later writes would go to a deleted file.
        Protocol.Invariant.Check(VolumeCalls.Redirect(_handle, copy) == 0);
        Identity = LibC.IdentityOf(copy);
    }

    public void Exit() => Interlocked.Decrement(ref _users);

    /// <summary>
    /// A writer calls this before it exits, also after a failure. The file stays open until a sync that starts later
    /// succeeds.
    /// </summary>
    public void OnWritten() => Interlocked.Increment(ref _writes);

    /// <summary>The number of writes that a sync starting now covers.</summary>
    public long WritesSoFar => Interlocked.Read(ref _writes);

    public void OnSynced(long writes)
    {
        long before = Interlocked.Read(ref _syncedWrites);
        while (writes > before)
        {
            long seen = Interlocked.CompareExchange(ref _syncedWrites, writes, before);
            if (seen == before)
            {
                return;
            }

            before = seen;
        }
    }

    /// <summary>Keeps the file open permanently, because its name is about to be replaced or removed.</summary>
    public void Keep()
    {
        _isKept = true;
        if (!_isDisposed)
        {
            // Order matters: a concurrent close either sees the flag, or has finished and the file is reopened here.
            Enter();
            Exit();
        }
    }

    /// <summary>Closes the file unless it was used since the last attempt, is in use, or must stay open.</summary>
    public bool TryClose()
    {
        if (_wasUsed)
        {
            _wasUsed = false;
            return false;
        }

        lock (_gate)
        {
            if (Interlocked.CompareExchange(ref _users, IsClosed, 0) != 0)
            {
                return false;
            }

            // Checked only now, when starting a write or pinning the file has to wait for this lock.
            if (_isKept || Interlocked.Read(ref _writes) != Interlocked.Read(ref _syncedWrites))
            {
                Volatile.Write(ref _users, 0);
                return false;
            }

            _handle.Dispose();
            return true;
        }
    }

    /// <summary>Running calls finish normally; later calls fail.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        _all.OnClosed(this);
        lock (_gate)
        {
            _handle.Dispose();
        }
    }

    private static SafeFileHandle OpenFile(FileHandles all, string path, DiskPermissions? permissions)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                permissions?.MakeFile(path);

                // Only an asynchronous file can be sent to a socket. On Linux the option has no other effect.
                return File.OpenHandle(
                    path,
                    FileMode.Open,
                    all.Access,
                    FileShare.ReadWrite | FileShare.Delete,
                    FileOptions.Asynchronous);
            }
            catch (IOException full) when (
                full.HResult is TooManyInProcess or TooManyInSystem && tries < OpeningsMax && all.TryMakeRoom())
            {
                // Connections may exceed their share of descriptors and also take those just freed.
                continue;
            }
        }
    }

    /// <summary>
    /// Reopens the file as its first user, or else its own opening would evict it while all others must stay open.
    /// Returns false if another thread has opened it.
    /// </summary>
    private bool TryEnterClosed()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (Volatile.Read(ref _users) != IsClosed)
            {
                return false;
            }

            SafeFileHandle handle = OpenFile(_all, Path, permissions: null);
            if (LibC.IdentityOf(handle) != Identity)
            {
                handle.Dispose();
                throw new DiskException(
                    DiskFault.Gone, $"{Path} is another file than before: another file system is mounted there.", null);
            }

            _handle = handle;
            Volatile.Write(ref _users, 1);
        }

        _all.OnOpened(this);
        if (_isDisposed)
        {
            _all.OnClosed(this);
        }

        return true;
    }
}

/// <summary>Identifies a file regardless of its name; default if the system does not report it.</summary>
internal readonly record struct FileIdentity(ulong Device, ulong Number);
