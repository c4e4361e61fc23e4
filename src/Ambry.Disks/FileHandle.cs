#pragma warning disable RS0030 // The real disk: this opens the files of a FileDisk.
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// The descriptor of one file. It is open while somebody uses it, and then until others need the place; the next use
/// opens it again. Thread safe: <c>_users</c> decides, <c>_gate</c> guards opening and closing.
/// </summary>
/// <remarks>
/// A file with unsynced writes stays open: the kernel tells of an error that met them through the descriptors of that
/// time. So does one whose name changes or goes.
/// </remarks>
internal sealed class FileHandle : IDisposable
{
    private const int IsClosed = -1;
    private const int OpeningsMax = 8;
    private const int TooManyInProcess = 24;
    private const int TooManyInSystem = 23;

    private readonly Lock _gate = new();
    private readonly FileHandles _all;
    private readonly FileIdentity _identity;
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
        _identity = LibC.IdentityOf(handle);
        Node = new LinkedListNode<FileHandle>(this);
    }

    public string Path { get; }

    /// <summary>Its place among the open ones; theirs.</summary>
    public LinkedListNode<FileHandle> Node { get; }

    /// <param name="permissions">Of a file that is made; null opens one that is there.</param>
    public static FileHandle Open(FileHandles all, string path, DiskPermissions? permissions)
    {
        var file = new FileHandle(all, path, OpenFile(all, path, permissions));
        all.OnOpened(file);
        return file;
    }

    /// <summary>The file, open until <see cref="Exit"/>.</summary>
    /// <exception cref="IOException">It could not be opened again.</exception>
    public SafeFileHandle Enter()
    {
        _wasUsed = true;
        while (true)
        {
            int users = Volatile.Read(ref _users);
            if (users == IsClosed)
            {
                OpenAgain();
            }
            else if (Interlocked.CompareExchange(ref _users, users + 1, users) == users)
            {
                return _handle;
            }
        }
    }

    public void Exit() => Interlocked.Decrement(ref _users);

    /// <summary>
    /// Before a writer leaves, whatever came of it: the file stays open until a sync that begins later has succeeded.
    /// </summary>
    public void OnWritten() => Interlocked.Increment(ref _writes);

    /// <summary>What a sync that begins now will cover.</summary>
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

    /// <summary>Its name is about to mean another file, or none: it stays open from now on.</summary>
    public void Keep()
    {
        _isKept = true;
        if (!_isDisposed)
        {
            // In this order: whoever closes it has seen the mark, or is done, and then it is opened here.
            Enter();
            Exit();
        }
    }

    /// <summary>Closes it, unless it was used since the last try, is in use, or has to stay open.</summary>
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

            // Only now: nobody can begin a write, or ask for it to be kept, without waiting for this lock.
            if (_isKept || Interlocked.Read(ref _writes) != Interlocked.Read(ref _syncedWrites))
            {
                Volatile.Write(ref _users, 0);
                return false;
            }

            _handle.Dispose();
            return true;
        }
    }

    /// <summary>Calls under way end as they would; later ones fail.</summary>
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

                // Asynchronous: only such a file can be sent to a socket. On Linux it changes nothing else.
                return File.OpenHandle(
                    path,
                    FileMode.Open,
                    FileAccess.ReadWrite,
                    FileShare.ReadWrite | FileShare.Delete,
                    FileOptions.Asynchronous);
            }
            catch (IOException full) when (
                full.HResult is TooManyInProcess or TooManyInSystem && tries < OpeningsMax && all.TryMakeRoom())
            {
                // Connections may have taken more than their share, and take what was given back, too.
                continue;
            }
        }
    }

    private void OpenAgain()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (Volatile.Read(ref _users) != IsClosed)
            {
                return;
            }

            SafeFileHandle handle = OpenFile(_all, Path, permissions: null);
            if (LibC.IdentityOf(handle) != _identity)
            {
                handle.Dispose();
                throw new DiskException(
                    DiskFault.Gone, $"{Path} is another file than before: another file system is mounted there.", null);
            }

            _handle = handle;
            Volatile.Write(ref _users, 0);
        }

        _all.OnOpened(this);
        if (_isDisposed)
        {
            _all.OnClosed(this);
        }
    }
}

/// <summary>Tells files apart whatever their names; default where the system does not say.</summary>
internal readonly record struct FileIdentity(ulong Device, ulong Number);
