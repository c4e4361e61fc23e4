#pragma warning disable RS0030 // The real disk: this reads and writes a lock file, on a thread of its own.
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// Keeps one writer in a folder whose file system may grant a lock twice. The lock file has two lines: the owner's id,
/// and that of a process that asks for the folder. A living owner erases the request. See ADR 0154. Thread safe:
/// <c>_gate</c> orders the checks.
/// </summary>
internal sealed class FolderOwner : IDisposable
{
    private const int LineBytes = 33;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>A change of the folder needs a check that began at most this long ago.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1.5);

    /// <summary>Twice the lease, so a silent owner has stopped writing.</summary>
    private static readonly TimeSpan AnswerLimit = 2 * Lease;

    /// <summary>Of two processes that start together, the earlier one reads the other's id after this.</summary>
    private static readonly TimeSpan RacePause = TimeSpan.FromMilliseconds(100);

    private static readonly byte[] Blank = Encoding.ASCII.GetBytes(new string(' ', LineBytes - 1) + "\n");
    private static ImmutableList<FolderOwner> _all = [];

    private readonly Lock _gate = new();
    private readonly SafeFileHandle _file;
    private readonly string _path;
    private readonly string _folder;
    private readonly Action _onLost;
    private byte[] _id = Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(LineBytes - 1) + "\n");
    private long _checkedAt;
    private volatile bool _isLost;
    private volatile bool _isDisposed;

    private FolderOwner(SafeFileHandle file, string path, Action onLost) =>
        (_file, _path, _folder, _onLost) = (file, path, Path.GetDirectoryName(path) + "/", onLost);

    /// <summary>Takes over the locked file. Returns null if an owner answers. Blocks, most after a kill.</summary>
    /// <param name="onLost">Called once, on any thread, when another process has taken the folder.</param>
    public static FolderOwner? TryTake(SafeFileHandle file, string path, Action onLost)
    {
        var owner = new FolderOwner(file, path, onLost);
        bool isTaken = false;
        try
        {
            isTaken = owner.TryClaim();
        }
        finally
        {
            if (!isTaken)
            {
                file.Dispose();
            }
        }

        if (!isTaken)
        {
            return null;
        }

        ImmutableInterlocked.Update(ref _all, all => all.Add(owner));
        new Thread(owner.Watch) { IsBackground = true, Name = "folder owner" }.Start();
        return owner;
    }

    /// <summary>Call it before a file changes, and before a change counts as durable. May block.</summary>
    /// <exception cref="IOException">The file's folder has another owner, or cannot be checked.</exception>
    public static void Confirm(string path)
    {
        ImmutableList<FolderOwner> all = Volatile.Read(ref _all);
        for (int i = 0; i < all.Count; i++)
        {
            if (path.StartsWith(all[i]._folder, StringComparison.Ordinal))
            {
                all[i].Confirm();
            }
        }
    }

    /// <summary>Erases the id, so that the next start need not wait.</summary>
    public void Dispose()
    {
        ImmutableInterlocked.Update(ref _all, all => all.Remove(this));
        _isDisposed = true;
        if (_gate.TryEnter(Lease))
        {
            _ = _file.IsClosed || Try(() => _ = Read(0).SequenceEqual(_id) && Write(0, Blank));
            _gate.Exit();
        }

        _file.Dispose();
    }

    private static bool Try(Action call)
    {
        try
        {
            call();
            return true;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // The lease runs out, and the next change of the folder reports the fault.
            return false;
        }
    }

    private bool TryClaim()
    {
        byte[] former = Read(0);
        bool asks = former[0] > ' ' && Write(1, _id);
        long askedAt = TimeProvider.System.GetTimestamp();
        while (asks && TimeProvider.System.GetElapsedTime(askedAt) < AnswerLimit)
        {
            Thread.Sleep(RacePause);
            if (!Read(1).SequenceEqual(_id))
            {
                return false;
            }
        }

        // A full disk must still serve. The owner then watches the line as it is.
        byte[] request = _id;
        _id = Write(0, _id) ? _id : former;
        Thread.Sleep(RacePause);
        _checkedAt = TimeProvider.System.GetTimestamp();
        return Read(0).SequenceEqual(_id) && (!asks || Read(1).SequenceEqual(request));
    }

    private void Watch()
    {
        while (!_isDisposed && !_isLost)
        {
            _ = Try(Check);
            Thread.Sleep(CheckInterval);
        }
    }

    private void Confirm()
    {
        if (TimeProvider.System.GetElapsedTime(Volatile.Read(ref _checkedAt)) > Lease)
        {
            Check();
        }

        if (_isLost)
        {
            throw new DiskException(DiskFault.Gone, $"another ambry process has taken over {_folder}", null);
        }
    }

    private void Check()
    {
        lock (_gate)
        {
            if (_isDisposed || _isLost)
            {
                return;
            }

            // The id is read last. So the asking process sees the erased request, or this one sees the other's id.
            long began = TimeProvider.System.GetTimestamp();
            if (Read(1)[0] > ' ' && Read(0).SequenceEqual(_id))
            {
                _ = Write(1, Blank);
            }

            if (Read(0).SequenceEqual(_id))
            {
                Volatile.Write(ref _checkedAt, began);
                return;
            }

            _isLost = true;
        }

        _onLost();
    }

    /// <summary>Reads through the locked descriptor, because SMB refuses any other.</summary>
    private byte[] Read(int line)
    {
        byte[] bytes = new byte[LineBytes];
        LibC.DropCached(_file);
        _ = RandomAccess.Read(_file, bytes, line * LineBytes);
        return bytes;
    }

    /// <summary>Returns false on a full disk.</summary>
    private bool Write(int line, byte[] bytes)
    {
        try
        {
            // The file gets its whole length at once, because a client may cache it.
            bool isNew = line == 0 && Read(0)[0] == 0;
            RandomAccess.Write(_file, isNew ? [.. bytes, .. Blank] : bytes, line * LineBytes);
            DiskErrors.ThrowIf(LibC.SyncData(_file), "sync", _path);
            return true;
        }
        catch (IOException fault) when (DiskErrors.Translate(fault, _path) is DiskFullException)
        {
            return false;
        }
    }
}
